package org.apache.kafka.queue;

import faultline.adapter.controller.ManualEventQueue;
import java.util.function.BiConsumer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Precedes Kafka's class of this name on the class path, which removes the controller's thread. */
public final class KafkaEventQueue extends ManualEventQueue {
  private final Time time;

  /** Has the signature that the controller of Kafka 4.4 calls. */
  public KafkaEventQueue(
      Time time, LogContext log, String name, Event cleanup, BiConsumer<Long, Long> onIdle) {
    this.time = time;
  }

  /** Has the signature that the metadata loader calls. */
  public KafkaEventQueue(Time time, LogContext log, String name, Event cleanup) {
    this.time = time;
  }

  /** Has the signature that the snapshot generator calls. */
  public KafkaEventQueue(Time time, LogContext log, String name) {
    this.time = time;
  }

  /** Returns the clock. */
  public Time time() {
    return time;
  }
}
