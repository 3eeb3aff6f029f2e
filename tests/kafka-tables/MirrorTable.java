import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.mirror.DefaultReplicationPolicy;
import org.apache.kafka.connect.mirror.DefaultTopicFilter;
import org.apache.kafka.connect.mirror.MirrorCheckpointConnector;
import org.apache.kafka.connect.mirror.MirrorHeartbeatConnector;
import org.apache.kafka.connect.mirror.MirrorSourceConnector;
import org.apache.kafka.connect.mirror.SourceAndTarget;
import org.apache.kafka.connect.runtime.SourceConnectorConfig;
import org.apache.kafka.connect.runtime.distributed.Crypto;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;

/** Prints rows of the tables on MirrorMaker for the Kafka release in the class path. */
public final class MirrorTable {
  /** Stands for a property that is not set. */
  private static final String UNSET = "-";

  private static final List<String> INCLUDED =
      List.of(UNSET, "order*,payment*", "orders, pay.*", "orders|billing.*", "(?i)ORDERS", "");
  private static final List<String> EXCLUDED = List.of(UNSET, "payments", ".*-eu,.*[.]replica", "");
  private static final String TOPICS =
      "orders order orders-eu payments billing-internal billing.internal mm2-offsets.A.internal"
          + " A.checkpoints.internal orders.replica __orders .orders B.orders C.orders C.B.orders";

  private MirrorTable() {}

  /** Prints the table that the only argument names: keys, topics or offsets. */
  public static void main(String[] args) throws ReflectiveOperationException {
    switch (args[0]) {
      case "keys" -> printKeys();
      case "topics" -> printTopics();
      default -> {
        for (long maxLag : List.of(0, 7, 100)) {
          printOffsets(maxLag, new Random(maxLag));
        }
      }
    }
  }

  private static void printKeys() throws ReflectiveOperationException {
    Method worker = DistributedConfig.class.getDeclaredMethod("config", Crypto.class);
    worker.setAccessible(true);
    printKeys("worker", (ConfigDef) worker.invoke(null, Crypto.SYSTEM));
    printKeys("connector", SourceConnectorConfig.configDef());
    printKeys("connector", new MirrorSourceConnector().config());
    printKeys("connector", new MirrorCheckpointConnector().config());
    printKeys("connector", new MirrorHeartbeatConnector().config());
  }

  private static void printKeys(String scope, ConfigDef definitions) {
    for (ConfigDef.ConfigKey key : definitions.configKeys().values()) {
      // Security is not simulated, and its defaults depend on the JDK.
      if (!key.name.matches("(ssl|sasl)\\..*")) {
        boolean isSet = key.hasDefault() && key.defaultValue != null;
        print(
            scope, key.name, isSet ? ConfigDef.convertToString(key.defaultValue, key.type) : UNSET);
      }
    }
  }

  private static void printTopics() throws ReflectiveOperationException {
    for (String included : INCLUDED) {
      for (String excluded : EXCLUDED) {
        var properties = new HashMap<>(Map.of("topics", included, "topics.exclude", excluded));
        properties.values().removeIf(UNSET::equals);
        var filter = new DefaultTopicFilter();
        filter.configure(properties);

        var connector = new MirrorSourceConnector();
        set(connector, "topicFilter", filter);
        set(connector, "replicationPolicy", new DefaultReplicationPolicy());
        set(connector, "sourceAndTarget", new SourceAndTarget("A", "B"));
        var verdicts = new StringBuilder();
        for (String topic : TOPICS.split(" ")) {
          boolean isMirrored = (boolean) call(connector, "shouldReplicateTopic", topic);
          verdicts.append(isMirrored ? " +" : " -").append(topic);
        }
        print(included, excluded, verdicts.substring(1));
      }
    }
  }

  /** Copies runs of records with gaps and repetitions, and translates an offset after each. */
  private static void printOffsets(long maxLag, Random random) throws ReflectiveOperationException {
    var partition = new TopicPartition("orders", 0);
    Object writer = create("OffsetSyncWriter", null, "syncs", null, maxLag);
    Object store = create("OffsetSyncStore");
    set(store, "readToEnd", true);

    long upstream = 0;
    long downstream = 0;
    for (int run = 0; run < 150; run++) {
      if (random.nextInt(8) == 0) {
        upstream += random.nextInt(5) == 0 ? -random.nextLong(upstream / 4 + 1) : 3;
      }
      int count = 1 + random.nextInt(300);
      for (int index = 0; index < count; index++) {
        call(writer, "maybeQueueOffsetSyncs", partition, upstream++, downstream++);
        deliver(writer, store);
      }
      boolean commits = random.nextInt(3) == 0;
      if (commits) {
        call(writer, "promoteDelayedOffsetSyncs");
        deliver(writer, store);
      }

      long offset = Math.max(0, upstream - random.nextInt(1 << random.nextInt(14)));
      var result = (OptionalLong) call(store, "translateDownstream", "group", partition, offset);
      print(maxLag, upstream - count, count, commits ? 1 : 0, offset, result.orElse(-1));
    }
  }

  private static void deliver(Object writer, Object store) throws ReflectiveOperationException {
    var pending = (Map<?, ?>) call(writer, "getPendingOffsetSyncs");
    for (Object sync : pending.values()) {
      Object key = call(sync, "recordKey");
      call(
          store,
          "handleRecord",
          new ConsumerRecord<>("syncs", 0, 0, key, call(sync, "recordValue")));
    }
    pending.clear();
  }

  private static Object create(String name, Object... arguments)
      throws ReflectiveOperationException {
    Class<?> type = Class.forName("org.apache.kafka.connect.mirror." + name);
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (constructor.getParameterCount() == arguments.length) {
        constructor.setAccessible(true);
        return constructor.newInstance(arguments);
      }
    }
    throw new NoSuchMethodException(name);
  }

  private static Object call(Object target, String name, Object... arguments)
      throws ReflectiveOperationException {
    for (Method method : target.getClass().getDeclaredMethods()) {
      if (method.getName().equals(name)) {
        method.setAccessible(true);
        return method.invoke(target, arguments);
      }
    }
    throw new NoSuchMethodException(name);
  }

  private static void set(Object target, String name, Object value)
      throws ReflectiveOperationException {
    Field field = target.getClass().getDeclaredField(name);
    field.setAccessible(true);
    field.set(target, value);
  }

  private static void print(Object... columns) {
    System.out.println(
        Arrays.stream(columns).map(String::valueOf).collect(Collectors.joining("\t")));
  }
}
