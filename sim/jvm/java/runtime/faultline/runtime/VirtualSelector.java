package faultline.runtime;

import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import jdk.internal.faultline.Fiber;
import jdk.internal.faultline.Scheduler;

/** A level-triggered selector over simulated sockets. */
final class VirtualSelector extends AbstractSelector {
  private final ArrayList<Key> keys = new ArrayList<>();
  private final Set<SelectionKey> selected = new HashSet<>();
  private Fiber sleeper;
  private boolean isWoken;
  private boolean hasReady;
  private int registered;

  VirtualSelector(SelectorProvider provider) {
    super(provider);
  }

  /** Makes a sleeping thread look at the keys again. */
  void poke() {
    Scheduler.wake(sleeper);
  }

  @Override
  protected SelectionKey register(AbstractSelectableChannel channel, int ops, Object attachment) {
    checkOpen();
    Key key = new Key(channel, ops);
    key.attach(attachment);
    key.endpoint.selectors.add(this);
    keys.add(key);
    poke();
    return key;
  }

  @Override
  public Set<SelectionKey> keys() {
    checkOpen();
    return Collections.unmodifiableSet(new LinkedHashSet<>(keys));
  }

  @Override
  public Set<SelectionKey> selectedKeys() {
    checkOpen();
    return selected;
  }

  @Override
  public int selectNow() {
    checkOpen();
    isWoken = false;
    int updated = update();
    if (!hasReady) {
      sleeper = Scheduler.fiber();
      Scheduler.polledInVain();
      sleeper = null;
    }
    return updated;
  }

  @Override
  public int select() {
    return select(0);
  }

  @Override
  public int select(long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException("Negative timeout");
    }
    checkOpen();
    // Linux is late by 0.1 %, up to 100 ms (select_estimate_accuracy). Kafka's fetchers rely on
    // that: if one wakes exactly at its request's timeout, it waits for a second one.
    long slack = Math.min(millis / 1_000, 100);
    long deadline = Scheduler.afterMillis(Math.max(millis, millis + slack));
    int updated = update();
    if (hasReady || isWoken || Thread.currentThread().isInterrupted()) {
      // A loop may never wait, because of a key that it does not serve or because it wakes itself.
      Scheduler.polledInVain();
    }
    while (!hasReady
        && !isWoken
        && !Scheduler.hasPassed(deadline)
        && !Thread.currentThread().isInterrupted()) {
      sleeper = Scheduler.fiber();
      Scheduler.block(deadline);
      sleeper = null;
      updated = update();
    }
    isWoken = false;
    return updated;
  }

  /** Adds the ready keys to the selected ones, and returns how many of them have changed. */
  private int update() {
    purge();
    int updated = 0;
    hasReady = false;
    for (int i = 0; i < keys.size(); i++) {
      Key key = keys.get(i);
      int ready = key.endpoint.readyOps() & key.interest;
      if (ready == 0) {
        continue;
      }
      hasReady = true;
      int before = selected.add(key) ? 0 : key.ready;
      key.ready = before | ready;
      if (key.ready != before) {
        updated++;
      }
    }
    return updated;
  }

  private void purge() {
    if (cancelledKeys().isEmpty()) {
      return;
    }
    cancelledKeys().clear();
    for (Key key : keys) {
      if (!key.isValid()) {
        deregister(key);
        selected.remove(key);
        key.endpoint.selectors.remove(this);
      }
    }
    keys.removeIf(key -> !key.isValid());
  }

  @Override
  public Selector wakeup() {
    isWoken = true;
    poke();
    return this;
  }

  @Override
  protected void implCloseSelector() {
    keys.forEach(Key::cancel);
    purge();
    wakeup();
  }

  private void checkOpen() {
    if (!isOpen()) {
      throw new ClosedSelectorException();
    }
  }

  private final class Key extends AbstractSelectionKey {
    private final SelectableChannel channel;
    private final Endpoint endpoint;
    private final int number = registered++;
    private int interest;
    private int ready;

    Key(SelectableChannel channel, int interest) {
      this.channel = channel;
      this.interest = interest;
      endpoint =
          channel instanceof VirtualChannel it
              ? it.connection
              : ((VirtualServerChannel) channel).listener;
    }

    private void checkValid() {
      if (!isValid()) {
        throw new CancelledKeyException();
      }
    }

    @Override
    public SelectableChannel channel() {
      return channel;
    }

    @Override
    public Selector selector() {
      return VirtualSelector.this;
    }

    @Override
    public int interestOps() {
      checkValid();
      return interest;
    }

    @Override
    public SelectionKey interestOps(int ops) {
      checkValid();
      interest = ops;
      return this;
    }

    @Override
    public int readyOps() {
      checkValid();
      return ready;
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    /** Identity hashes are all equal, which would make the set of selected keys a list. */
    @Override
    public int hashCode() {
      return number;
    }
  }
}
