package faultline.deployer.admin;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/**
 * One change of the metadata quorum, as by {@code kafka-metadata-quorum.sh}. It uses reflection,
 * because the calls exist only from Kafka 3.9 on (KIP-853).
 */
final class Quorum {
  private final Admin admin;
  private final JsonNode command;
  private final int node;
  private final Deadline deadline = new Deadline();

  /** Whether a leader may have received the change. */
  private boolean isSent;

  private Quorum(Admin admin, JsonNode command) {
    this.admin = admin;
    this.command = command;
    node = command.get("node").asInt();
  }

  /** Requests a change, and reports its outcome. */
  static void change(JsonNode command) throws InterruptedException, ReflectiveOperationException {
    Quorum quorum = new Quorum(Admin.create(Json.properties(command.get("client"))), command);
    Throwable error = quorum.retry();
    Object outcome =
        Json.object(
            "is_sent",
            quorum.isSent,
            "error",
            Deadline.errorName(error),
            "message",
            error == null ? "" : error.toString());
    Json.emit("quorum", "id", command.get("id").asLong(), "outcome", outcome);
    Requests.close(quorum.admin);
  }

  /** Repeats the change while the leader moves. Returns its error, or null. */
  private Throwable retry() throws InterruptedException, ReflectiveOperationException {
    while (true) {
      try {
        deadline.await(send());
        return null;
      } catch (ExecutionException failure) {
        Throwable error = failure.getCause();
        if (!(error instanceof NotLeaderOrFollowerException
            || error instanceof NotControllerException)) {
          return error;
        }
      }
      Thread.sleep(Deadline.RETRY_BACKOFF_MS);
    }
  }

  private Future<?> send()
      throws ExecutionException, InterruptedException, ReflectiveOperationException {
    Object description = Admin.class.getMethod("describeMetadataQuorum").invoke(admin);
    Object quorum = deadline.await((Future<?>) get(description, "quorumInfo"));
    isSent = true;

    String change = command.get("change").asText();
    if (change.equals("upgrade")) {
      return Features.update(admin, deadline, "kraft.version", command.get("level"));
    }
    Object result = change.equals("add") ? add(quorum) : remove(quorum);
    return (Future<?>) get(result, "all");
  }

  private Object add(Object quorum) throws ReflectiveOperationException {
    Object endpoint =
        Class.forName("org.apache.kafka.clients.admin.RaftVoterEndpoint")
            .getConstructor(String.class, String.class, int.class)
            .newInstance(
                command.get("listener").asText(),
                command.get("host").asText(),
                command.get("port").asInt());
    return Admin.class
        .getMethod("addRaftVoter", int.class, Uuid.class, Set.class)
        .invoke(admin, node, directory(quorum, "observers"), Set.of(endpoint));
  }

  private Object remove(Object quorum) throws ReflectiveOperationException {
    return Admin.class
        .getMethod("removeRaftVoter", int.class, Uuid.class)
        .invoke(admin, node, directory(quorum, "voters"));
  }

  /**
   * Returns the directory id with which the node has last fetched in a role. Without one it returns
   * an id that no disk has, so that the leader gives its own reason to refuse the change.
   */
  private Uuid directory(Object quorum, String role) throws ReflectiveOperationException {
    Uuid directory = Uuid.randomUuid();
    long latest = Long.MIN_VALUE;
    for (Object replica : (List<?>) get(quorum, role)) {
      long fetched = ((OptionalLong) get(replica, "lastFetchTimestamp")).orElse(-1);
      Uuid id = (Uuid) get(replica, "replicaDirectoryId");
      // A static quorum lists its voters without directory ids.
      boolean isCandidate = get(replica, "replicaId").equals(node) && !id.equals(Uuid.ZERO_UUID);
      if (isCandidate && fetched > latest) {
        directory = id;
        latest = fetched;
      }
    }
    return directory;
  }

  private static Object get(Object object, String getter) throws ReflectiveOperationException {
    return object.getClass().getMethod(getter).invoke(object);
  }
}
