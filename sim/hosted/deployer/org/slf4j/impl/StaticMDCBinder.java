package org.slf4j.impl;

import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;

/** Ignores diagnostic contexts. SLF4J looks for this class by its name. */
public final class StaticMDCBinder {
  private StaticMDCBinder() {}

  /** Returns the binder. */
  public static StaticMDCBinder getSingleton() {
    return new StaticMDCBinder();
  }

  /** Returns the adapter. */
  public MDCAdapter getMDCA() {
    return new NOPMDCAdapter();
  }
}
