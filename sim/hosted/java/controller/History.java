package faultline.hosted.controller;

import com.fasterxml.jackson.databind.util.RawValue;
import faultline.adapter.Json;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.TopicsImage;

/** A controller's metadata log in the models' terms. It outlives the process, as the log does. */
final class History {
  /** The offset up to which the log survives a power loss. */
  long synced;

  /**
   * The batches by their end offsets. The first entry stands for the snapshot or the empty log
   * before them.
   */
  private final NavigableMap<Long, Entry> entries = new TreeMap<>();

  private record Entry(Object batch, TopicsImage topics, int stateHash) {}

  History() {
    restart(0, new Translation(TopicsImage.EMPTY));
  }

  /** Returns the digest of a log. Unlike a chain of hashes, it can be computed from a snapshot. */
  static long digest(int epoch, int stateHash) {
    return (long) epoch << Integer.SIZE | Integer.toUnsignedLong(stateHash);
  }

  long end() {
    return entries.lastKey();
  }

  /** Adds a batch, and returns the digest of the log. */
  long append(RecordBatch batch) throws IOException {
    Entry last = entries.lastEntry().getValue();
    var translation = new Translation(last.topics);
    String json =
        Json.MAPPER.writeValueAsString(
            List.of(batch.baseOffset(), batch.partitionLeaderEpoch(), translation.of(batch)));
    int stateHash = translation.topics == last.topics ? last.stateHash : translation.stateHash();
    entries.put(batch.nextOffset(), new Entry(new RawValue(json), translation.topics, stateHash));
    return digest(batch.partitionLeaderEpoch(), stateHash);
  }

  /** Replaces everything with the state of a snapshot. */
  void restart(long end, Translation snapshot) {
    entries.clear();
    entries.put(end, new Entry(null, snapshot.topics, snapshot.stateHash()));
    synced = end;
  }

  void truncate(long end) {
    entries.tailMap(end, false).clear();
    synced = Math.min(synced, end);
  }

  /** Returns the batches that end after {@code from} and no later than {@code to}. */
  List<Object> between(long from, long to) {
    long first = Math.max(from, entries.firstKey());
    return Json.map(entries.subMap(first, false, Math.max(first, to), true).values(), Entry::batch);
  }
}
