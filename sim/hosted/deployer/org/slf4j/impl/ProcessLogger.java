package org.slf4j.impl;

import faultline.runtime.Logs;
import org.slf4j.helpers.MarkerIgnoringBase;
import org.slf4j.helpers.MessageFormatter;

/** A logger that writes to the log of whichever process calls it. */
final class ProcessLogger extends MarkerIgnoringBase {
  private static final long serialVersionUID = 1;

  ProcessLogger(String name) {
    this.name = name;
  }

  private void write(int level, String message, Throwable error) {
    if (Logs.isWanted(name, level)) {
      Logs.write(name, level, () -> message, error);
    }
  }

  private void format(int level, String pattern, Object... arguments) {
    if (Logs.isWanted(name, level)) {
      Throwable error = MessageFormatter.getThrowableCandidate(arguments);
      Logs.write(
          name, level, () -> MessageFormatter.arrayFormat(pattern, arguments).getMessage(), error);
    }
  }

  @Override
  public boolean isTraceEnabled() {
    return Logs.isEnabled(name, Logs.TRACE);
  }

  @Override
  public void trace(String message) {
    write(Logs.TRACE, message, null);
  }

  @Override
  public void trace(String message, Throwable error) {
    write(Logs.TRACE, message, error);
  }

  @Override
  public void trace(String pattern, Object argument) {
    format(Logs.TRACE, pattern, argument);
  }

  @Override
  public void trace(String pattern, Object first, Object second) {
    format(Logs.TRACE, pattern, first, second);
  }

  @Override
  public void trace(String pattern, Object... arguments) {
    format(Logs.TRACE, pattern, arguments);
  }

  @Override
  public boolean isDebugEnabled() {
    return Logs.isEnabled(name, Logs.DEBUG);
  }

  @Override
  public void debug(String message) {
    write(Logs.DEBUG, message, null);
  }

  @Override
  public void debug(String message, Throwable error) {
    write(Logs.DEBUG, message, error);
  }

  @Override
  public void debug(String pattern, Object argument) {
    format(Logs.DEBUG, pattern, argument);
  }

  @Override
  public void debug(String pattern, Object first, Object second) {
    format(Logs.DEBUG, pattern, first, second);
  }

  @Override
  public void debug(String pattern, Object... arguments) {
    format(Logs.DEBUG, pattern, arguments);
  }

  @Override
  public boolean isInfoEnabled() {
    return Logs.isEnabled(name, Logs.INFO);
  }

  @Override
  public void info(String message) {
    write(Logs.INFO, message, null);
  }

  @Override
  public void info(String message, Throwable error) {
    write(Logs.INFO, message, error);
  }

  @Override
  public void info(String pattern, Object argument) {
    format(Logs.INFO, pattern, argument);
  }

  @Override
  public void info(String pattern, Object first, Object second) {
    format(Logs.INFO, pattern, first, second);
  }

  @Override
  public void info(String pattern, Object... arguments) {
    format(Logs.INFO, pattern, arguments);
  }

  @Override
  public boolean isWarnEnabled() {
    return Logs.isEnabled(name, Logs.WARN);
  }

  @Override
  public void warn(String message) {
    write(Logs.WARN, message, null);
  }

  @Override
  public void warn(String message, Throwable error) {
    write(Logs.WARN, message, error);
  }

  @Override
  public void warn(String pattern, Object argument) {
    format(Logs.WARN, pattern, argument);
  }

  @Override
  public void warn(String pattern, Object first, Object second) {
    format(Logs.WARN, pattern, first, second);
  }

  @Override
  public void warn(String pattern, Object... arguments) {
    format(Logs.WARN, pattern, arguments);
  }

  @Override
  public boolean isErrorEnabled() {
    return Logs.isEnabled(name, Logs.ERROR);
  }

  @Override
  public void error(String message) {
    write(Logs.ERROR, message, null);
  }

  @Override
  public void error(String message, Throwable error) {
    write(Logs.ERROR, message, error);
  }

  @Override
  public void error(String pattern, Object argument) {
    format(Logs.ERROR, pattern, argument);
  }

  @Override
  public void error(String pattern, Object first, Object second) {
    format(Logs.ERROR, pattern, first, second);
  }

  @Override
  public void error(String pattern, Object... arguments) {
    format(Logs.ERROR, pattern, arguments);
  }
}
