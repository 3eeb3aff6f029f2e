package faultline.adapter.replication;

import java.util.ArrayDeque;
import java.util.Queue;
import kafka.server.DelayedFetch;
import org.apache.kafka.server.purgatory.DelayedOperationKey;
import org.apache.kafka.server.purgatory.DelayedOperationPurgatory;

/**
 * A purgatory that checks its fetches after an operation, instead of after each of its partitions.
 * A response then has everything that the operation changed.
 */
public final class FetchPurgatory extends DelayedOperationPurgatory<DelayedFetch> {
  final ManualTimer timer;
  private final Queue<DelayedOperationKey> woken = new ArrayDeque<>();

  FetchPurgatory(ManualTimer timer, int broker) {
    super("Fetch", timer, broker, false);
    this.timer = timer;
  }

  @Override
  public <K extends DelayedOperationKey> int checkAndComplete(K key) {
    woken.add(key);
    return 0;
  }

  /** Checks the fetches that Kafka has woken since the last call. */
  public void checkWoken() {
    while (!woken.isEmpty()) {
      super.checkAndComplete(woken.remove());
    }
  }
}
