package org.apache.kafka.common.utils;

import faultline.hosted.EventLoop;

/** Precedes Kafka's class of this name. The fetchers' backoff and a few others use Time.SYSTEM. */
class SystemTime implements Time {
  public static SystemTime getSystemTime() {
    return new SystemTime();
  }

  @Override
  public long milliseconds() {
    return EventLoop.current().clock.milliseconds();
  }

  @Override
  public long nanoseconds() {
    return EventLoop.current().clock.nanoseconds();
  }

  @Override
  public void sleep(long ms) {
    EventLoop.current().clock.sleep(ms);
  }
}
