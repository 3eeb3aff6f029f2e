package faultline.deployer.mirrors;

import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/** A reader's position in a partition, with the names of the partition's gauges. */
final class Cursor {
  /** The position in a partition that the broker does not lead. */
  static final long IDLE = -1;

  final String topic;
  final int partition;
  final ObjectName inSyncReplicas;
  final ObjectName logStartOffset;
  final ObjectName logEndOffset;
  long position = IDLE;
  long reportedStart;

  Cursor(String topic, int partition) {
    this.topic = topic;
    this.partition = partition;
    inSyncReplicas = gauge("kafka.cluster:type=Partition,name=InSyncReplicasCount");
    logStartOffset = gauge("kafka.log:type=Log,name=LogStartOffset");
    logEndOffset = gauge("kafka.log:type=Log,name=LogEndOffset");
  }

  String name() {
    return topic + "-" + partition;
  }

  private ObjectName gauge(String name) {
    try {
      return new ObjectName(name + ",topic=" + topic + ",partition=" + partition);
    } catch (MalformedObjectNameException error) {
      throw new IllegalArgumentException(error);
    }
  }
}
