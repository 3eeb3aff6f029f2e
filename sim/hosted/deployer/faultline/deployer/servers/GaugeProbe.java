package faultline.deployer.servers;

import faultline.deployer.Json;

/** Reports the gauges that show the roles of a broker or a KRaft controller. */
final class GaugeProbe {
  private static final long INTERVAL_MS = 100;

  /** The value of {@code BrokerState.RUNNING}. */
  private static final long RUNNING = 3;

  private static final String RAFT = "kafka.server:type=raft-metrics";

  private final Gauge brokerState =
      new Gauge("kafka.server:type=KafkaServer,name=BrokerState", "Value");
  private final ControllerGauge controller = new ControllerGauge();
  private final Gauge offlineDirectories =
      new Gauge("kafka.log:type=LogManager,name=OfflineLogDirectoryCount", "Value");
  private final Gauge quorumEpoch = new Gauge(RAFT, "current-epoch");
  private final Gauge quorumLeader = new Gauge(RAFT, "current-leader");
  private final boolean isController = Boolean.getBoolean("faultline.controller");

  private State reported;

  void run() throws InterruptedException {
    while (true) {
      State state = read();
      if (!state.equals(reported)) {
        emit(state);
      }
      Thread.sleep(INTERVAL_MS);
    }
  }

  /** Reports the state even if it has not changed. */
  void report() {
    emit(read());
  }

  private State read() {
    return new State(
        brokerState.read() == RUNNING,
        offlineDirectories.read() > 0,
        isController ? quorumEpoch.read() : Gauge.ABSENT,
        isController ? quorumLeader.read() : Gauge.ABSENT,
        controller.isActive());
  }

  private void emit(State state) {
    reported = state;
    Json.emit(
        "gauges",
        "is_running",
        state.isRunning,
        "has_offline_log_dir",
        state.hasOfflineDirectory,
        "quorum_epoch",
        state.epoch < 0 ? null : state.epoch,
        "quorum_leader",
        state.leader < 0 ? null : state.leader,
        "is_active",
        state.isActive);
  }

  private record State(
      boolean isRunning, boolean hasOfflineDirectory, long epoch, long leader, boolean isActive) {}
}
