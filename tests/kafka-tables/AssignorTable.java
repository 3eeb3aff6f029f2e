import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.runtime.distributed.IncrementalCooperativeAssignor;
import org.apache.kafka.connect.runtime.distributed.WorkerCoordinator.ConnectorsAndTasks;
import org.apache.kafka.connect.storage.ClusterConfigState;
import org.apache.kafka.connect.util.ConnectorTaskId;

/**
 * Prints the decisions of Connect's assignor while random workers join and leave. A connector has
 * the initial of checkpoint, heartbeat or source, and its tasks also have a number.
 */
public final class AssignorTable {
  private static final int ROUNDS = 14;

  private final Random random;
  private final int maxDelay;
  private final int sourceTasks;
  private final Object assignor;

  /** The jobs of each worker. A hash table keeps the names from a to o in order. */
  private final Map<String, Set<String>> workers = new TreeMap<>();

  private long now = 1;

  private AssignorTable(Random random) throws ReflectiveOperationException {
    this.random = random;
    maxDelay = List.of(0, 10_000, 300_000, 300_000).get(random.nextInt(4));
    sourceTasks = 1 + random.nextInt(8);
    Object clock =
        Proxy.newProxyInstance(
            Time.class.getClassLoader(), new Class<?>[] {Time.class}, (self, method, args) -> now);
    // The package of LogContext depends on the release.
    var constructor = IncrementalCooperativeAssignor.class.getConstructors()[0];
    Object log = constructor.getParameterTypes()[0].getConstructor().newInstance();
    assignor = constructor.newInstance(log, clock, maxDelay);
  }

  /** Prints the table. */
  public static void main(String[] args) throws ReflectiveOperationException {
    var random = new Random(415);
    for (int history = 0; history < 30; history++) {
      var table = new AssignorTable(random);
      for (int generation = 1; generation <= ROUNDS; generation++) {
        table.disturb(generation);
        table.rebalance(history, generation);
      }
    }
  }

  private void disturb(int generation) {
    now += List.of(20, 3_000, 20_000, 300_000).get(random.nextInt(4));
    List<String> names = new ArrayList<>(workers.keySet());
    if (!names.isEmpty()) {
      String worker = names.get(random.nextInt(names.size()));
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> workers.remove(worker);
        case 3 -> workers.get(worker).clear();
        case 4 -> workers.get(worker).add("s0");
        default -> {
          // The worker keeps its jobs.
        }
      }
    }
    if (workers.isEmpty() || workers.size() < 5 && random.nextInt(5) < 2) {
      workers.put(Character.toString('a' + generation - 1), new TreeSet<>());
    }
  }

  private void rebalance(int history, int generation) throws ReflectiveOperationException {
    final String reported = describe();
    Map<String, ConnectorsAndTasks> members = new TreeMap<>();
    workers.forEach((worker, jobs) -> members.put(worker, convert(jobs)));
    Method assign =
        IncrementalCooperativeAssignor.class.getDeclaredMethod(
            "performTaskAssignment", ClusterConfigState.class, int.class, int.class, Map.class);
    assign.setAccessible(true);
    int completed = generation == 1 ? -1 : generation - 1;
    Object result = assign.invoke(assignor, configuration(), completed, generation, members);

    workers.values().forEach(Set::clear);
    for (String part : List.of("allAssignedConnectors", "allAssignedTasks")) {
      for (var entry : ((Map<?, ?>) get(result, part)).entrySet()) {
        for (Object job : (Collection<?>) entry.getValue()) {
          workers.get(entry.getKey()).add(job.toString().replace("-", ""));
        }
      }
    }
    System.out.printf(
        "%d\t%d\t%d\t%d\t%d\t%s\t%s\t%s%n",
        history,
        generation,
        now,
        maxDelay,
        sourceTasks,
        reported,
        describe(),
        get(assignor, "delay"));
  }

  private ClusterConfigState configuration() {
    return new ClusterConfigState(
        0,
        null,
        Map.of("c", 1, "h", 1, "s", sourceTasks),
        Map.of("c", Map.of(), "h", Map.of(), "s", Map.of()),
        Map.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        Set.of(),
        Set.of());
  }

  private static ConnectorsAndTasks convert(Set<String> jobs) {
    List<String> connectors = new ArrayList<>();
    List<ConnectorTaskId> tasks = new ArrayList<>();
    for (String job : jobs) {
      if (job.length() == 1) {
        connectors.add(job);
      } else {
        tasks.add(new ConnectorTaskId(job.substring(0, 1), Integer.parseInt(job.substring(1))));
      }
    }
    return new ConnectorsAndTasks.Builder().with(connectors, tasks).build();
  }

  private String describe() {
    List<String> parts = new ArrayList<>();
    workers.forEach((worker, jobs) -> parts.add(worker + "=" + String.join(",", jobs)));
    return String.join(" ", parts);
  }

  private static Object get(Object target, String name) throws ReflectiveOperationException {
    Field field = target.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(target);
  }
}
