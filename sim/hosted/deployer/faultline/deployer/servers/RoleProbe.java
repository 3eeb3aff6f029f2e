package faultline.deployer.servers;

import faultline.deployer.Json;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * Reports a ZooKeeper server's role from its response to {@code srvr}. That costs a connection, so
 * the server is asked mainly when its MBeans suggest another role than the reported one.
 */
final class RoleProbe {
  private static final long INTERVAL_MS = 200;

  /** Rounds after which the server is asked anyway, since it can stop and keep its MBeans. */
  private static final int MAX_SKIPPED = 25;

  private static final int TIMEOUT_MS = 2000;
  private static final int CLIENT_PORT = 2181;
  private static final byte[] REQUEST = "srvr".getBytes(StandardCharsets.US_ASCII);
  private static final Role LOOKING = new Role("looking", 0);

  private final Gauge leader = bean("Leader");
  private final Gauge follower = bean("Follower");
  private final boolean isStandalone = Boolean.getBoolean("faultline.standalone");

  void run() throws InterruptedException {
    Role reported = LOOKING;
    int skipped = 0;
    while (true) {
      Thread.sleep(INTERVAL_MS);
      if (suggestedRole().equals(reported.name) && skipped++ < MAX_SKIPPED) {
        continue;
      }

      skipped = 0;
      Role role = ask(reported);
      if (!role.name.equals(reported.name) || role.epoch() != reported.epoch()) {
        Json.emit("role", "role", role.name, "zxid", role.zxid);
        reported = role;
      }
    }
  }

  private String suggestedRole() {
    if (isStandalone || leader.exists()) {
      return "leading";
    }
    return follower.exists() ? "following" : LOOKING.name;
  }

  private Role ask(Role last) {
    String response;
    try (ProbeSocket probe = new ProbeSocket(CLIENT_PORT, REQUEST)) {
      Socket socket = probe.socket;
      socket.setSoTimeout(TIMEOUT_MS);
      probe.send();
      response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      probe.checkPeer();
    } catch (IOException error) {
      // A fault may block the probe of a server that still serves.
      return suggestedRole().equals(last.name) ? last : LOOKING;
    }

    String mode = field(response, "Mode: ");
    if (mode == null) {
      return LOOKING;
    }
    boolean leads = mode.equals("leader") || mode.equals("standalone");
    return new Role(leads ? "leading" : "following", Long.decode(field(response, "Zxid: ")));
  }

  private static String field(String response, String label) {
    for (String line : response.split("\n")) {
      if (line.startsWith(label)) {
        return line.substring(label.length()).trim();
      }
    }
    return null;
  }

  private static Gauge bean(String role) {
    String id = System.getProperty("faultline.id");
    String peer = "name0=ReplicatedServer_id" + id + ",name1=replica." + id;
    return new Gauge("org.apache.ZooKeeperService:" + peer + ",name2=" + role, "");
  }

  private record Role(String name, long zxid) {
    long epoch() {
      return zxid >>> Integer.SIZE;
    }
  }
}
