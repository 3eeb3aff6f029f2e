package faultline.deployer.verifiers;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The members of a group come and go, and commit all the time. A member reads its own commits, gets
 * its callbacks before {@code commitSync} returns, and is told that it has left the group only if
 * it has. Each commit has offset 0, and a serial number as its metadata.
 */
final class GroupVerifier extends Verifier {
  private static final int MEMBERS = 3;
  private static final int PARTITIONS = 4;

  /** A slower commit may have been sent twice, and its first request may arrive at any time. */
  private static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String topic = task.unique("topic");
  private final AtomicLong serial = new AtomicLong();

  /** The commits that were acknowledged promptly, and so cannot take effect later. */
  private final Set<Long> settled = ConcurrentHashMap.newKeySet();

  GroupVerifier(Task task) {
    super(task);
  }

  @Override
  void setUp() throws Exception {
    createTopic(topic, PARTITIONS, Map.of());
  }

  @Override
  void begin() {
    String assignor = Chance.of("Range", "Sticky", "CooperativeSticky", "CooperativeSticky");
    // A group may mix both protocols, as during the migration of its members.
    int modern = task.has("consumer_protocol") ? Chance.of(0, 0, 1, MEMBERS) : 0;
    for (int i = 0; i < MEMBERS; i++) {
      boolean isModern = i < modern;
      int longestMs = i == 0 ? 60_000 : 10_000;
      spawn(
          "member-" + i,
          () -> {
            while (isBusy()) {
              new Member(isModern, assignor).run(Chance.between(1_000, longestMs));
              Thread.sleep(Chance.between(10, 3_000));
            }
          });
    }
  }

  /** One consumer. Only its own thread uses it. */
  private final class Member implements ConsumerRebalanceListener {
    private final KafkaConsumer<String, String> consumer;

    /** Its last acknowledged commit for each partition that it owns. */
    private final Map<TopicPartition, Long> acknowledged = new HashMap<>();

    private int pendingCallbacks;

    /** The classic consumer answers a read with the response to an equal one that has timed out. */
    private boolean hasUnfinishedRead;

    /** The id under which it was told that it had left the group; null if it has not been. */
    private String evictedId;

    private CommitFailedException eviction;

    Member(boolean isModern, String assignor) {
      String group = task.unique("group");
      int backoffMs = Chance.between(5, 100);
      consumer =
          isModern
              ? consumer("group.id", group, "group.protocol", "consumer")
              : consumer(
                  "group.id", group,
                  "retry.backoff.ms", backoffMs,
                  "session.timeout.ms", 10_000,
                  "heartbeat.interval.ms", Chance.between(100, 1_000),
                  "partition.assignment.strategy",
                      "org.apache.kafka.clients.consumer." + assignor + "Assignor");
    }

    void run(long lifetimeMs) throws Exception {
      consumer.subscribe(List.of(topic), this);
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lifetimeMs);
      int pauseMs = Chance.between(20, 300);
      while (isBusy() && System.nanoTime() - end < 0) {
        if (!attempt("poll", () -> consumer.poll(Duration.ZERO))) {
          break;
        }
        if (!consumer.assignment().isEmpty()) {
          attempt("a commit", Chance.oneIn(4) ? this::commitAsync : this::commitSync);
        }
        if (!acknowledged.isEmpty() && Chance.oneIn(4)) {
          attempt("committed", this::readCommits);
        }
        Thread.sleep(pauseMs);
      }
      close(consumer);
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets(long number) {
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      consumer.assignment().forEach(it -> offsets.put(it, new OffsetAndMetadata(0, "" + number)));
      return offsets;
    }

    private void commitAsync() {
      consumer.commitAsync(offsets(serial.incrementAndGet()), (all, error) -> pendingCallbacks--);
      pendingCallbacks++;
    }

    private void commitSync() {
      long number = serial.incrementAndGet();
      final long began = System.nanoTime();
      Map<TopicPartition, OffsetAndMetadata> offsets = offsets(number);
      try {
        consumer.commitSync(offsets, Duration.ofSeconds(10));
      } catch (CommitFailedException error) {
        if (error.getMessage().contains("not part of an active group")) {
          evictedId = consumer.groupMetadata().memberId();
          eviction = error;
        }
        return;
      }

      if (consumer.groupMetadata().memberId().equals(evictedId)) {
        report("a member was told that it had left its group, but never had", eviction, false);
      }
      if (pendingCallbacks > 0) {
        report("commitSync returned before the callback of an earlier commitAsync", null, false);
      }
      if (System.nanoTime() - began < PROMPT_NANOS) {
        settled.add(number);
      }
      offsets.keySet().forEach(partition -> acknowledged.put(partition, number));
    }

    private void readCommits() {
      boolean mayBeStale = hasUnfinishedRead;
      hasUnfinishedRead = true;
      var stored = consumer.committed(new HashSet<>(acknowledged.keySet()), Duration.ofSeconds(5));
      hasUnfinishedRead = false;
      stored.forEach(
          (partition, offset) -> {
            // A jump of the coordinator's clock can expire the offsets.
            if (mayBeStale || offset == null || offset.metadata().isEmpty()) {
              return;
            }
            long number = Long.parseLong(offset.metadata());
            if (number < acknowledged.getOrDefault(partition, 0L) && settled.contains(number)) {
              violation("a member read an older commit than the last that it had made itself");
            }
          });
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      // Otherwise a poll would leave an unfinished read of the offsets.
      partitions.forEach(partition -> consumer.seek(partition, 0));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      partitions.forEach(acknowledged::remove);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      acknowledged.clear();
      evictedId = null;
    }
  }
}
