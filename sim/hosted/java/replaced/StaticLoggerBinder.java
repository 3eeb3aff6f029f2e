package org.slf4j.impl;

import faultline.hosted.KafkaLog;
import org.slf4j.ILoggerFactory;

/** Precedes the distribution's binding of SLF4J on the class path. */
public final class StaticLoggerBinder {
  /** Returns the binding, as SLF4J demands. */
  public static StaticLoggerBinder getSingleton() {
    return new StaticLoggerBinder();
  }

  public ILoggerFactory getLoggerFactory() {
    return KafkaLog::logger;
  }

  public String getLoggerFactoryClassStr() {
    return KafkaLog.class.getName();
  }
}
