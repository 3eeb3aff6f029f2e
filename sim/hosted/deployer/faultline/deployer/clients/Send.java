package faultline.deployer.clients;

import faultline.deployer.Json;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * One record on its way through a producer. Reports each step once, although the application's
 * thread, the sender and the watchdog may each see it first.
 */
final class Send {
  private final Payload payload;
  private final long began = System.nanoTime();
  private TopicPartition partition;
  private boolean isAnnounced;
  private boolean isBlocked;
  private boolean hasReturned;
  private boolean isResolved;

  /** Creates a record that goes to {@code fallback} if it has to wait for metadata. */
  Send(Payload payload, TopicPartition fallback) {
    this.payload = payload;
    this.partition = fallback;
  }

  /** Reports the record with this partition, unless it has one already. Returns its partition. */
  synchronized TopicPartition announce(int chosen) {
    if (!isAnnounced) {
      isAnnounced = true;
      partition = new TopicPartition(partition.topic(), chosen);
      Json.emit("sent", "partition", partition, "record", payload.id());
    }
    return partition;
  }

  /** Reports that the application is blocked, if it has been in the call for this long. */
  synchronized void checkBlocked(long nanos) {
    if (!hasReturned && !isBlocked && System.nanoTime() - began >= nanos) {
      isBlocked = true;
      boolean hasMetadata = isAnnounced;
      announce(partition.partition());
      Json.emit("blocked", "for_memory", hasMetadata);
    }
  }

  /** Ends the application's call. */
  synchronized void returned() {
    hasReturned = true;
    if (isBlocked) {
      Json.emit("unblocked", "timed_out", isResolved);
    }
  }

  synchronized void acknowledged(RecordMetadata metadata) {
    if (!isResolved) {
      isResolved = true;
      Long offset = metadata.hasOffset() ? Long.valueOf(metadata.offset()) : null;
      Json.emit("acknowledged", "record", payload.id(), "offset", offset);
    }
  }

  /** Reports a failure. A record that {@code isRefused} never reached the producer's buffer. */
  synchronized void failed(Exception error, boolean isRefused) {
    announce(partition.partition());
    if (!isResolved) {
      isResolved = true;
      String name = Applications.errorName(error);
      Json.emit("failed", "record", payload.id(), "error", name, "is_refused", isRefused);
    }
  }
}
