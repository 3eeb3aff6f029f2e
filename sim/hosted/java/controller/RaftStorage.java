package faultline.hosted.controller;

import static faultline.adapter.Json.object;

import faultline.hosted.EventLoop;
import faultline.hosted.LoopScheduler;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.internals.KafkaRaftLog;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;

/**
 * Kafka's metadata log and quorum-state file. Their fsyncs take simulated time, and their changes
 * are reported.
 */
final class RaftStorage implements InvocationHandler, QuorumStateStore {
  private static final int ELECTION_STATE_BYTES = 150;

  final KafkaRaftLog log;

  private final EventLoop loop;
  private final History history;
  private final QuorumStateStore store;
  private RaftThread thread;
  private RoleReporter roles;
  private long highWatermark;
  private long dirtyBytes;
  private ElectionState election;

  RaftStorage(EventLoop loop, Quorum quorum, Path directory, History history) throws IOException {
    this.loop = loop;
    this.history = history;
    File data = directory.resolve(Quorum.PARTITION.toString()).toFile();
    if (!data.exists()) {
      quorum.format(directory);
    }
    store = new FileQuorumStateStore(new File(data, FileQuorumStateStore.DEFAULT_FILE_NAME));
    election = store.readElectionState().orElse(null);
    log =
        KafkaRaftLog.createLog(
            Quorum.PARTITION,
            Uuid.METADATA_TOPIC_ID,
            data,
            loop.clock,
            new LoopScheduler(loop),
            new MetadataLogConfig(quorum.logConfig),
            quorum.self.id());
    history.truncate(log.endOffset().offset());
  }

  /** Returns the log as the Raft client gets it. {@link #attach} must precede its use. */
  RaftLog observedLog() {
    return (RaftLog)
        Proxy.newProxyInstance(
            RaftLog.class.getClassLoader(), new Class<?>[] {RaftLog.class}, this);
  }

  void attach(RaftThread thread, RoleReporter roles) {
    this.thread = thread;
    this.roles = roles;
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("flush")) {
      thread.sync(dirtyBytes);
      dirtyBytes = 0;
      history.synced = history.end();
      return null;
    }

    Object result;
    try {
      result = method.invoke(log, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
    switch (method.getName()) {
      case "appendAsLeader", "appendAsFollower" -> onAppend((Records) arguments[0]);
      case "truncateTo", "truncateToEndOffset" -> onTruncation();
      case "updateHighWatermark" -> onHighWatermark(log.highWatermark().offset());
      case "truncateToLatestSnapshot" -> onSnapshot((boolean) result);
      default -> {
        // The other methods change no record.
      }
    }
    return result;
  }

  private void onAppend(Records records) throws IOException {
    roles.report();
    for (RecordBatch batch : records.batches()) {
      // A follower leaves out batches of an epoch that it does not know yet.
      if (batch.nextOffset() <= log.endOffset().offset()) {
        dirtyBytes += batch.sizeInBytes();
        loop.observe(
            "quorum_append",
            "base_offset",
            batch.baseOffset(),
            "epoch",
            batch.partitionLeaderEpoch(),
            "records",
            batch.countOrNull(),
            "digest",
            history.append(batch));
      }
    }
  }

  private void onTruncation() {
    long end = log.endOffset().offset();
    loop.observe(
        "quorum_truncate", "from", history.end(), "to", end, "high_watermark", highWatermark);
    history.truncate(end);
  }

  private void onHighWatermark(long offset) {
    if (offset > highWatermark) {
      roles.report();
      QuorumState state = RaftClients.state(thread.client);
      loop.emit(
          "commit",
          object(
              "high_watermark",
              offset,
              "epoch",
              state.epoch(),
              "leads",
              state.isLeader(),
              "batches",
              history.between(highWatermark, offset)));
      highWatermark = offset;
    }
  }

  private void onSnapshot(boolean hasReplacedLog) {
    if (hasReplacedLog) {
      RawSnapshotReader snapshot = log.latestSnapshot().orElseThrow();
      OffsetAndEpoch id = snapshot.snapshotId();
      var state = new Translation(TopicsImage.EMPTY);
      state.ofSnapshot(snapshot);
      loop.observe(
          "metadata_snapshot_loaded",
          "from",
          history.end(),
          "end",
          id.offset(),
          "epoch",
          id.epoch(),
          "digest",
          History.digest(id.epoch(), state.stateHash()));
      history.restart(id.offset(), state);
    }
  }

  @Override
  public void writeElectionState(ElectionState state, KRaftVersion version) {
    // The file is replaced only after its fsync, so a crash before that leaves the old one.
    thread.sync(ELECTION_STATE_BYTES);
    store.writeElectionState(state, version);

    boolean hasVoted = election != null && election.epoch() == state.epoch() && election.hasVoted();
    if (state.hasVoted() && !(hasVoted && election.votedKey().id() == state.votedKey().id())) {
      loop.observe("quorum_vote", "epoch", state.epoch(), "candidate", state.votedKey().id());
    }
    election = state;
  }

  @Override
  public Optional<ElectionState> readElectionState() {
    return store.readElectionState();
  }

  @Override
  public Path path() {
    return store.path();
  }

  @Override
  public void clear() {
    store.clear();
  }
}
