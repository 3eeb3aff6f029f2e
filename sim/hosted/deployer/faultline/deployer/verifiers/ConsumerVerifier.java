package faultline.deployer.verifiers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The members of a group read two topics, and meanwhile pause, seek back and change their
 * subscriptions. A poll returns only records of the partitions that the member owns and has not
 * paused, from its position on. The group skips no record, and a new member reads every partition
 * after the recovery.
 */
final class ConsumerVerifier extends Verifier {
  private static final int PARTITIONS = 2;

  /** The time for the last records. The sessions of earlier members must expire. */
  private static final long FINAL_NANOS = TimeUnit.SECONDS.toNanos(120);

  private final List<String> topics = List.of(task.unique("a"), task.unique("b"));

  /** The offset that follows all that any member has read, by partition. */
  private final Map<TopicPartition, Long> reached = new ConcurrentHashMap<>();

  /** The settings that all members must agree on. Their names and values alternate. */
  private final List<Object> settings = new ArrayList<>();

  ConsumerVerifier(Task task) {
    super(task);
  }

  @Override
  void setUp() throws Exception {
    for (String topic : topics) {
      createTopic(topic, PARTITIONS, Map.of());
    }
  }

  @Override
  void begin() {
    settings.addAll(List.of("group.id", task.unique("group")));
    if (task.has("consumer_protocol") && !Chance.oneIn(3)) {
      settings.addAll(List.of("group.protocol", "consumer"));
      settings.addAll(List.of("group.remote.assignor", Chance.of("uniform", "range")));
    } else {
      String assignor = Chance.of("Range", "RoundRobin", "Sticky", "CooperativeSticky");
      String name = "org.apache.kafka.clients.consumer." + assignor + "Assignor";
      settings.addAll(List.of("partition.assignment.strategy", name));
      settings.addAll(List.of("session.timeout.ms", 10_000, "heartbeat.interval.ms", 1_000));
    }

    spawn("writer", this::write);
    for (int longestMs : List.of(120_000, 20_000)) {
      String instanceId = Chance.oneIn(4) ? "static-" + longestMs : null;
      spawn(
          "member-" + longestMs,
          () -> {
            while (isBusy()) {
              new Member(instanceId).run(Chance.between(3_000, longestMs));
              Thread.sleep(Chance.between(10, 3_000));
            }
          });
    }
  }

  private void write() throws Exception {
    KafkaProducer<String, String> producer = producer("max.block.ms", 1_000);
    while (isBusy()) {
      String topic = Chance.among(topics);
      for (int i = Chance.between(1, 6); i > 0; i--) {
        attempt("send", () -> producer.send(new ProducerRecord<>(topic, "")));
      }
      Thread.sleep(Chance.between(100, 2_000));
    }
    producer.close(Duration.ZERO);
  }

  @Override
  void checkFinally() throws Exception {
    List<String> needed = new ArrayList<>(topics);
    needed.add("__consumer_offsets");
    if (!isHealthy(needed)) {
      return;
    }
    Map<TopicPartition, Long> unread = new HashMap<>();
    try (KafkaProducer<String, String> producer = producer()) {
      for (String topic : topics) {
        for (TopicPartition to : partitions(topic, PARTITIONS)) {
          var record = new ProducerRecord<>(topic, to.partition(), "", "");
          unread.put(to, producer.send(record).get().offset());
        }
      }
    }

    Member member = new Member(null);
    member.consumer.subscribe(topics, member);
    long end = System.nanoTime() + FINAL_NANOS;
    while (!unread.isEmpty() && System.nanoTime() - end < 0) {
      member.poll(Duration.ofSeconds(1));
      unread.entrySet().removeIf(it -> reached.getOrDefault(it.getKey(), 0L) > it.getValue());
    }
    close(member.consumer);
    if (!unread.isEmpty() && isHealthy(needed)) {
      violation("a new member of a group got no new record of a partition after the recovery");
    }
  }

  /** One consumer. Only its own thread uses it. */
  private final class Member implements ConsumerRebalanceListener {
    private final KafkaConsumer<String, String> consumer;
    private final Set<TopicPartition> owned = new HashSet<>();
    private final Set<TopicPartition> paused = new HashSet<>();

    /** The offset of the next record of each partition that it has read or sought in. */
    private final Map<TopicPartition, Long> next = new HashMap<>();

    Member(String instanceId) {
      List<Object> own = new ArrayList<>(settings);
      own.addAll(List.of("enable.auto.commit", Chance.of(true, false)));
      own.addAll(List.of("auto.commit.interval.ms", Chance.between(200, 5_000)));
      own.addAll(List.of("max.poll.records", Chance.of(1, 500)));
      own.addAll(List.of("max.poll.interval.ms", Chance.of(5_000, 30_000)));
      own.addAll(List.of("request.timeout.ms", Chance.between(1_000, 30_000)));
      own.addAll(List.of("default.api.timeout.ms", Chance.between(1_000, 10_000)));
      own.addAll(List.of("metadata.max.age.ms", Chance.of(2_000, 300_000)));
      if (instanceId != null) {
        own.addAll(List.of("group.instance.id", instanceId));
      }
      consumer = consumer(own.toArray());
    }

    void run(long lifetimeMs) throws Exception {
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lifetimeMs);
      Duration timeout = Duration.ofMillis(Chance.of(0, 10, 500));
      subscribe();
      while (isBusy() && System.nanoTime() - end < 0 && attempt("poll", () -> poll(timeout))) {
        if (Chance.oneIn(3) && !attempt("a call of the consumer", this::call)) {
          break;
        }
        // A rare pause outlasts `max.poll.interval.ms`.
        Thread.sleep(Chance.oneIn(200) ? 6_000 : Chance.between(20, 300));
      }
      close(consumer);
    }

    private void subscribe() {
      switch (Chance.below(4)) {
        case 0 -> consumer.subscribe(Pattern.compile(task.unique(".")), this);
        case 1 -> consumer.subscribe(List.of(Chance.among(topics)), this);
        default -> consumer.subscribe(topics, this);
      }
    }

    private void call() {
      List<TopicPartition> known = new ArrayList<>(next.keySet());
      known.retainAll(consumer.assignment());
      if (known.isEmpty()) {
        return;
      }
      TopicPartition partition = Chance.among(known);
      switch (Chance.below(12)) {
        case 0 -> {
          consumer.pause(List.of(partition));
          paused.add(partition);
        }
        case 1, 2 -> {
          consumer.resume(known);
          paused.removeAll(known);
        }
        case 3 -> {
          long offset = Math.max(0, next.get(partition) - Chance.between(1, 10));
          consumer.seek(partition, offset);
          next.put(partition, offset);
        }
        case 4 -> {
          consumer.seekToBeginning(List.of(partition));
          next.put(partition, 0L);
        }
        case 5 -> {
          long position = consumer.position(partition);
          if (position != next.getOrDefault(partition, position)) {
            violation("a consumer's position was " + position + ", not " + next.get(partition));
          }
        }
        case 6 -> consumer.endOffsets(known);
        case 7 -> consumer.partitionsFor(partition.topic());
        case 8 -> consumer.commitSync();
        case 9, 10 -> consumer.commitAsync();
        default -> {
          if (Chance.oneIn(3)) {
            consumer.unsubscribe();
            onPartitionsRevoked(List.copyOf(owned));
            subscribe();
          }
        }
      }
    }

    private void poll(Duration timeout) {
      ConsumerRecords<String, String> records;
      try {
        records = consumer.poll(timeout);
      } catch (IllegalStateException error) {
        report("poll failed with " + error, error, false);
        throw error;
      }
      records.forEach(this::check);
    }

    private void check(ConsumerRecord<String, String> record) {
      TopicPartition partition = new TopicPartition(record.topic(), record.partition());
      long offset = record.offset();
      long due = next.getOrDefault(partition, offset);
      if (!owned.contains(partition)) {
        report("poll returned a record of a partition that the member did not own", null, false);
      } else if (paused.contains(partition)) {
        report("poll returned a record of a paused partition", null, false);
      } else if (offset != due) {
        violation("poll returned offset " + offset + " where " + due + " was next");
      } else if (offset > reached.getOrDefault(partition, 0L)) {
        violation("a group skipped the records before offset " + offset);
      }
      next.put(partition, offset + 1);
      reached.merge(partition, offset + 1, Math::max);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      owned.addAll(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      owned.removeAll(partitions);
      paused.removeAll(partitions);
      next.keySet().removeAll(partitions);
    }
  }
}
