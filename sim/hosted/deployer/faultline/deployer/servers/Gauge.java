package faultline.deployer.servers;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/** A numeric attribute of an MBean in this process. */
final class Gauge {
  /** The value of a gauge that is not registered. */
  static final long ABSENT = -1;

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final ObjectName name;
  private final String attribute;

  Gauge(String name, String attribute) {
    try {
      this.name = new ObjectName(name);
    } catch (MalformedObjectNameException error) {
      throw new IllegalArgumentException(name, error);
    }
    this.attribute = attribute;
  }

  boolean exists() {
    return server.isRegistered(name);
  }

  long read() {
    try {
      if (exists() && server.getAttribute(name, attribute) instanceof Number number) {
        return number.longValue();
      }
      return ABSENT;
    } catch (JMException | RuntimeException error) {
      // A server that starts or stops may have registered a gauge without its state.
      return ABSENT;
    }
  }
}
