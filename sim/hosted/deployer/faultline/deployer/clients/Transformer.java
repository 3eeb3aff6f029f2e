package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/**
 * The output side of a consume-transform-produce application. It writes one record for each that
 * its consumer returns, and commits the consumer's offsets in the same transaction (KIP-447).
 *
 * <p>The offsets carry the generation in which their records were read. The application ends its
 * transaction before it gives up a partition, and returns to the committed offsets after an abort.
 */
final class Transformer {
  private final Writer writer;
  private final Transactions transactions;
  private final List<TopicPartition> outputs;

  /** The application's programming error, by its name in scenario files; empty if it has none. */
  private final String mistake;

  /** The offsets after the inputs of the open transaction. */
  private final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();

  private ConsumerGroupMetadata membership;
  private boolean mustRewind;
  private volatile boolean isHurried;

  Transformer(JsonNode task) {
    JsonNode output = task.get("output");
    writer = new Writer(output, () -> {});
    transactions = new Transactions(output.get("transactions"), writer);
    outputs = Applications.partitions(task.get("partitions"));
    mistake = task.get("mistake").asText("");
  }

  void start() {
    transactions.init();
  }

  /** Makes each transaction end without waiting for the commit interval. */
  void hurry() {
    isHurried = true;
  }

  boolean isStopped() {
    return transactions.isStopped();
  }

  /** Ends the transaction if it is due, and returns to the committed offsets after an abort. */
  void beforePoll(Reader reader) {
    if (isHurried || transactions.nanosUntilDue() == 0) {
      end();
    }
    if (!mustRewind || isStopped()) {
      return;
    }
    try {
      reader.rewind();
      mustRewind = false;
    } catch (UnknownMemberIdException error) {
      // With KIP-848, a fenced member cannot fetch offsets. The next poll joins the group again.
      System.err.println("The rewind failed: " + error);
    }
  }

  /** Writes the outputs of a poll. Returns false if the records must be read again instead. */
  boolean transform(ConsumerRecords<byte[], byte[]> records, Reader reader) {
    // A rebalance within the poll may have aborted the records before these.
    if (records.isEmpty() || mustRewind) {
      return false;
    }
    if (!transactions.begin()) {
      mustRewind = true;
      return false;
    }

    membership = reader.consumer().groupMetadata();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      TopicPartition input = new TopicPartition(record.topic(), record.partition());
      offsets.put(input, new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""));
      if (writer.failure() == null) {
        long offset = record.offset();
        Json.emit("transformed", "partition", input, "offset", offset, "output", writer.nextId());
        writer.send(outputs.get(record.partition() % outputs.size()));
      }
    }
    return true;
  }

  /** Ends the transaction, if one is open. */
  void end() {
    if (!transactions.isOpen()) {
      return;
    }
    // A commit would pass the inputs whose outputs have failed, or were not sent after a failure.
    boolean wantsCommit = writer.failure() == null && transactions.chooseCommit();
    boolean sendsOffsets = writer.failure() == null && !mistake.equals("consumer-commits");
    if (!transactions.end(wantsCommit, sendsOffsets ? this::sendOffsets : null)) {
      mustRewind |= !mistake.equals("no-rewind");
    } else if (sendsOffsets) {
      Commits.report(offsets);
    }
    offsets.clear();
  }

  @SuppressWarnings("removal") // Only this constructor can make the mistake.
  private void sendOffsets() {
    boolean isAnonymous = mistake.equals("no-group-metadata");
    ConsumerGroupMetadata sent =
        isAnonymous ? new ConsumerGroupMetadata(membership.groupId()) : membership;
    writer.producer().sendOffsetsToTransaction(Map.copyOf(offsets), sent);
  }
}
