package faultline.hosted.controller;

import static faultline.adapter.Json.object;

import faultline.adapter.Fields;
import faultline.hosted.EventLoop;
import java.util.Locale;
import org.apache.kafka.raft.EpochState;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;

/**
 * Reports the changes of a node's role in the quorum, and of its claim to be the active controller.
 */
final class RoleReporter {
  private final EventLoop loop;
  private final KafkaRaftClient<?> raft;
  private final History history;
  private EpochState role;
  private VoterSet voters;
  private boolean hasCaughtUp;
  private int claimedEpoch = -1;

  RoleReporter(EventLoop loop, KafkaRaftClient<?> raft, History history) {
    this.loop = loop;
    this.raft = raft;
    this.history = history;
  }

  void report() {
    QuorumState quorum = RaftClients.state(raft);
    EpochState state = quorum == null ? null : Fields.get(quorum, "state");
    if (state == null) {
      return;
    }
    if (state != role) {
      loop.observe(
          "quorum_role",
          "role",
          state.name().toLowerCase(Locale.ROOT),
          "epoch",
          state.epoch(),
          "leader",
          quorum.hasLeader() ? quorum.leaderIdOrSentinel() : null,
          "end",
          history.end());
    }

    VoterSet latest =
        Fields.<KRaftControlRecordStateMachine>get(raft, "partitionState").lastVoterSet();
    boolean isCurrent = quorum.hasLeader() && quorum.highWatermark().isPresent();
    if (state != role || latest != voters || isCurrent != hasCaughtUp) {
      loop.emit(
          "status",
          object(
              "voters",
              Quorum.describe(latest),
              "leader_epoch",
              quorum.isLeader() ? state.epoch() : null,
              "has_caught_up",
              isCurrent));
    }
    role = state;
    voters = latest;
    hasCaughtUp = isCurrent;
  }

  /** Takes the epoch in which the controller is active, or -1. */
  void reportClaim(int epoch) {
    if (epoch == claimedEpoch) {
      return;
    }
    if (claimedEpoch >= 0) {
      loop.observe("active_controller", "active", false);
      loop.observe("controller_end", "epoch", claimedEpoch);
    }
    if (epoch >= 0) {
      loop.observe("active_controller", "active", true);
      loop.observe("controller_begin", "epoch", epoch);
      loop.observe("controller_ready", "epoch", epoch);
    }
    claimedEpoch = epoch;
  }
}
