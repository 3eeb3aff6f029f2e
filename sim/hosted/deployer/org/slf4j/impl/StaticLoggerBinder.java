package org.slf4j.impl;

import org.slf4j.ILoggerFactory;

/** Binds SLF4J to the log of the simulated process, in place of a distribution's log4j. */
public final class StaticLoggerBinder {
  private StaticLoggerBinder() {}

  /** Returns the binder. */
  public static StaticLoggerBinder getSingleton() {
    return new StaticLoggerBinder();
  }

  /** Returns the factory. Loggers have no state, so it keeps none. */
  public ILoggerFactory getLoggerFactory() {
    return ProcessLogger::new;
  }

  /** Returns the name that SLF4J prints if there are several bindings. */
  public String getLoggerFactoryClassStr() {
    return ProcessLogger.class.getName();
  }
}
