import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.internals.TransactionManager;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A producer's network thread checks for unsent batches before it takes the lock under which it
 * dequeues EndTxn. A record that is sent in between becomes part of the next transaction.
 */
final class EndTxnOvertakesSend {
  public static void main(String[] args) {
    Experiment.run(EndTxnOvertakesSend::run);
  }

  private static boolean run() throws Exception {
    var settings =
        Map.of(
            "transaction.state.log.replication.factor", "1",
            "transaction.state.log.min.isr", "1",
            "transaction.state.log.num.partitions", "1");
    var cluster = new Cluster(List.of(11), List.of(1), settings);
    cluster.formatAndStart();

    boolean isReproduced = false;
    for (boolean commits : List.of(true, false)) {
      String steps = commits ? "commit [A, B], abort [C]" : "abort [A, B], commit [C]";
      List<String> expected = commits ? List.of("A", "B") : List.of("C");
      List<String> control = transact(cluster, commits, false);
      System.out.println(steps + ": a consumer reads " + control + " in the control,");
      Experiment.require(control.equals(expected), "the control should read " + expected);

      List<String> read = transact(cluster, commits, true);
      System.out.println("  and " + read + " if the network thread is held up.");
      isReproduced |= !read.equals(expected);
    }
    return isReproduced;
  }

  /** Runs two transactions with opposite outcomes, and returns the committed values. */
  private static List<String> transact(Cluster cluster, boolean commits, boolean races)
      throws Exception {
    String name = (commits ? "commit" : "abort") + (races ? "-race" : "-control");
    final Topic topic = Topic.create(cluster.admin(1), name, 1);
    var client = new HashMap<>(cluster.clientOf(1));
    client.put("transactional.id", name);

    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(client, text, text)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "A")).get();

      // The control holds the same lock for the same calls, but not at the same moment.
      var manager = (TransactionManager) field(producer, "transactionManager");
      Gate gate = races ? Gate.beforeCheck(producer) : null;
      synchronized (manager) {
        if (races) {
          gate.openUntilLock();
        }
        producer.send(new ProducerRecord<>(name, "B"));
        // This is the first half of the call below, which then waits for the same request.
        if (commits) {
          manager.beginCommit();
        } else {
          manager.beginAbort();
        }
      }
      end(producer, commits);

      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "C")).get();
      end(producer, !commits);

      // This returns only after the markers of the last transaction are written.
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "D")).get();
      producer.abortTransaction();
    }

    var reader = new HashMap<>(cluster.clientOf(1));
    reader.put("isolation.level", "read_committed");
    return topic.read(reader).stream().map(record -> record.split("@")[0]).toList();
  }

  private static void end(KafkaProducer<String, String> producer, boolean commits) {
    if (commits) {
      producer.commitTransaction();
    } else {
      producer.abortTransaction();
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /** Holds up the network thread with the producer's own locks, as a preemption would. */
  private record Gate(Thread sender, CountDownLatch opened) {
    /** Stops the thread just before it checks for unsent batches. */
    static Gate beforeCheck(KafkaProducer<String, String> producer) throws Exception {
      var gate = new Gate((Thread) field(producer, "ioThread"), new CountDownLatch(1));
      Object batches = field(field(field(producer, "accumulator"), "incomplete"), "incomplete");
      // The thread removes the last batch only after it has completed that send.
      Thread.sleep(500);

      var closed = new CountDownLatch(1);
      new Thread(() -> gate.hold(batches, closed)).start();
      closed.await();
      Object sender = field(producer, "sender");
      sender.getClass().getMethod("wakeup").invoke(sender);
      gate.awaitSenderIn("hasIncomplete");
      return gate;
    }

    /** Lets the thread make its check, and run up to the lock that the caller holds. */
    void openUntilLock() throws Exception {
      opened.countDown();
      awaitSenderIn("nextRequest");
    }

    private void hold(Object lock, CountDownLatch closed) {
      synchronized (lock) {
        closed.countDown();
        try {
          opened.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }

    private void awaitSenderIn(String method) throws Exception {
      Experiment.await(
          "the network thread in " + method,
          () ->
              sender.getState() == Thread.State.BLOCKED
                  && List.of(sender.getStackTrace()).stream()
                      .anyMatch(frame -> frame.getMethodName().equals(method)));
    }
  }
}
