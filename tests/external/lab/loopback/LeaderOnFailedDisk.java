import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The heartbeat that unfences a broker also reports a failed log directory. The controller elects a
 * replica in that directory, and keeps it although another replica is eligible.
 */
final class LeaderOnFailedDisk {
  public static void main(String[] args) {
    Experiment.run(LeaderOnFailedDisk::run);
  }

  private static boolean run() throws Exception {
    var settings = Map.of("min.insync.replicas", "2");
    var cluster = new Cluster(List.of(11), List.of(1, 2, 3), settings);
    var network = new Network();
    cluster.routeThrough(network);
    final List<Path> disks = cluster.useDisks(1, 3);
    cluster.formatAndStart();
    final Topic orders = Topic.create(cluster.admin(3), "orders", 1, 2);
    final Topic control = Topic.create(orders.admin(), "control", 1, 2);
    // The broker reports each replica's directory with a delay.
    Thread.sleep(5_000);
    cluster.stop(2);

    var isCut = new AtomicBoolean(true);
    dropHeartbeats(network, isCut);
    Experiment.await("the fencing of broker 1", () -> orders.leader() == Topic.NO_LEADER);
    fail(disks, orders);
    // The next checkpoint finds the failure, and the heartbeat from before it times out.
    Thread.sleep(16_000);
    isCut.set(false);
    Experiment.await("the return of broker 1", () -> control.leader() == 1);

    fail(disks, control);
    Experiment.await("the second failure", () -> control.leader() == Topic.NO_LEADER);
    cluster.start(2);
    Experiment.await("the control, whose disk failed later", () -> control.leader() == 2);
    boolean hasRecovered = Experiment.holdsWithin(60, () -> orders.leader() == 2);
    System.out.println(orders.describe() + " elr=" + Topic.ids(orders.info().elr()));
    System.out.println(control.describe());
    if (hasRecovered) {
      return false;
    }

    cluster.stop(1);
    Experiment.await("the election of broker 2", () -> orders.leader() == 2);
    System.out.println("Once broker 1 was stopped, broker 2 was elected.");
    return true;
  }

  /** Drops the heartbeats of broker 1 while {@code isCut} is set. */
  private static void dropHeartbeats(Network network, AtomicBoolean isCut) {
    Set<Network.Message> lost =
        Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));
    network.hold(
        message -> {
          if (isCut.get() && message.client() == 1 && message.api() == ApiKeys.BROKER_HEARTBEAT) {
            lost.add(message);
          }
          return lost.contains(message);
        });
  }

  /** Replaces the directory that holds a topic with a file, so that every write to it fails. */
  private static void fail(List<Path> disks, Topic topic) throws Exception {
    for (Path disk : disks) {
      if (Files.isDirectory(disk.resolve(topic.partition().toString()))) {
        Files.move(disk, disk.resolveSibling(disk.getFileName() + ".failed"));
        Files.createFile(disk);
        return;
      }
    }
    throw new IllegalStateException("no working disk holds " + topic.name());
  }
}
