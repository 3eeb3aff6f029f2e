import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/**
 * Follows five fixes of {@code sim run} as they are printed. Each real fault must do harm before its
 * fix, and none afterwards. {@code $FIXES} selects some, as in {@code min-isr,lag-time}.
 */
final class Fixes extends Weaknesses {
  private static final String FILES =
      "--kafka-version \"$VERSION\" --cluster */server.properties topics.txt ";
  private static final String OF_PRODUCER = FILES + PRODUCER;
  private static final String SPAN = LIMIT.toSeconds() + "s";

  private interface Fault {
    Outcome inject(String topic) throws Exception;
  }

  /**
   * A weakness, whose topic has its name. The row {@code kind} makes sure that the fixes differ.
   *
   * @param question the arguments of {@code sim run}, for the shell
   */
  private record Case(
      String name, Experiment<Lab> setUp, Fault fault, String question, PrintedFix.Row kind) {}

  private final List<Case> cases = List.of(
      new Case("min-isr",
          lab -> createTopic("min-isr", List.of(1, 2, 3), 3),
          topic -> writeWithoutLeader(topic, "stop"),
          "--bootstrap-server kafka4:9092 --fault 'stop broker1'",
          new PrintedFix.Row("Run", "--add-config min.insync.replicas=")),
      new Case("unclean",
          lab -> {
            createTopic("unclean", List.of(1, 2, 3), 2);
            allowUncleanElections("unclean");
          },
          this::returnStaleReplicaFirst,
          // With a stop, the check before maintenance would refuse these faults even after the fix.
          OF_PRODUCER + " --fault 'kill broker3 at 10s for 20s'"
              + " --fault 'kill broker1 broker2 at 20s for 40s' --max-lost 0",
          new PrintedFix.Row("Run", "unclean.leader.election.enable")),
      new Case("delivery",
          lab -> {
            createTopic("delivery", List.of(1, 2, 3), 2);
            shortenDeliveryTimeout();
          },
          topic -> writeWithoutLeader(topic, "kill"),
          OF_PRODUCER + " --fault 'kill broker1' --deny failed-sends",
          new PrintedFix.Row("Edit", PRODUCER)),
      new Case("offsets",
          lab -> {
            createTopic("offsets", List.of(2, 3, 4), 2);
            createOffsetsOnOneBroker();
          },
          this::commitWithoutCoordinator,
          OF_PRODUCER + " " + CONSUMER + " --fault 'kill coordinator-of " + GROUP + "'"
              + " --max-read-outage " + SPAN,
          new PrintedFix.Row("Run", "kafka-reassign-partitions.sh")),
      new Case("lag-time",
          lab -> createTopic("lag-time", List.of(1, 2, 3), 2),
          this::writeWithFollowerCutOff,
          OF_PRODUCER + " --fault 'cut broker1 broker2' --max-outage " + SPAN,
          new PrintedFix.Row("Edit", "server.properties")));

  public static void main(String[] arguments) {
    conduct(new Fixes(), Fixes::fixes);
  }

  private void fixes() throws Exception {
    var table = new ArrayList<String>();
    for (var weakness : selected(System.getenv("FIXES"))) {
      table.add(perform(weakness));
      Files.write(WORK.resolve("results.txt"), table);
    }
    System.out.println("\n" + String.join("\n", table));
  }

  private List<Case> selected(String names) {
    if (names == null) {
      return cases;
    }
    var chosen = new ArrayList<Case>();
    for (var name : names.split(",")) {
      var found = cases.stream().filter(it -> it.name().equals(name)).findFirst();
      chosen.add(found.orElseThrow(() -> new IllegalArgumentException("no fix is called " + name)));
    }
    return chosen;
  }

  /** Injects the fault before and after its fix, and returns its row of the results. */
  private String perform(Case weakness) throws Exception {
    var topic = weakness.name();
    print("== %s", topic);
    configure(PRODUCER, "acks=all");
    configure(CONSUMER, "group.id=" + GROUP);
    weakness.setUp().run(this);
    settle();
    var before = weakness.fault().inject(topic);
    check("the fault does harm: " + before.text(), before.isHarmful());
    settle();

    var fix = PrintedFix.parse(ask(weakness, "before", 1));
    var kind = weakness.kind();
    check(kind.label() + " has " + kind.text(), fix.has(kind.label(), kind.text()));
    roll(fix.apply());
    settle();
    ask(weakness, "after", 0);

    var after = weakness.fault().inject(topic);
    check("the fault does no harm after the fix: " + after.text(), !after.isHarmful());
    admin.deleteTopics(List.of(topic)).all().get();
    await("the deletion", () -> !admin.listTopics().names().get().contains(topic));
    return "%-9s before: %s; after: %s".formatted(topic, before.text(), after.text());
  }

  /** Runs {@code sim} on the cluster as it is now, checks its exit status and returns its report. */
  private String ask(Case weakness, String stage, int expected) throws Exception {
    if (weakness.question().startsWith(FILES)) {
      PrintedFix.shell("kafka-topics.sh --bootstrap-server kafka4:9092 --describe >topics.txt");
    }
    var file = weakness.name() + "." + stage;
    var command = "\"$SIM\" run %s >%s && echo 0 || echo $?".formatted(weakness.question(), file);
    int status = Integer.parseInt(PrintedFix.shell(command).strip());

    var report = Files.readString(WORK.resolve(file));
    report.lines().takeWhile(line -> !line.isEmpty()).forEach(System.out::println);
    check("sim run exits with %d %s the fix".formatted(expected, stage), status == expected);
    return report;
  }

  /** Restarts the brokers whose files were edited, one at a time. */
  private void roll(Set<Path> edited) throws Exception {
    for (int id = 1; id <= CONTROLLER; id++) {
      if (edited.contains(WORK.resolve(name(id)).resolve("server.properties"))) {
        control("stop", id);
        control("start", id);
        awaitLive(id, true);
        settle();
      }
    }
  }

  /** Waits for full ISRs and preferred leaders, so that a fault meets the same state each time. */
  private void settle() throws Exception {
    await("full ISRs and preferred leaders", () -> {
      var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
      var displaced = new HashSet<TopicPartition>();
      for (var topic : admin.describeTopics(names).allTopicNames().get().values()) {
        for (var partition : topic.partitions()) {
          if (partition.isr().size() < partition.replicas().size()) {
            return false;
          }
          if (leader(partition) != partition.replicas().get(0).id()) {
            displaced.add(new TopicPartition(topic.name(), partition.partition()));
          }
        }
      }
      if (!displaced.isEmpty()) {
        admin.electLeaders(ElectionType.PREFERRED, displaced).partitions().get();
      }
      return displaced.isEmpty();
    });
  }
}
