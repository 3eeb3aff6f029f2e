package faultline.deployer.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;

/** Changes the levels of features, as {@code kafka-features.sh} does from Kafka 3.3 on. */
final class Features {
  private Features() {}

  /** Requests a level of a feature. A JSON null stands for the highest that Kafka supports. */
  static Future<Void> update(Admin admin, Deadline deadline, String feature, JsonNode level)
      throws ExecutionException, InterruptedException, ReflectiveOperationException {
    FeatureMetadata features = deadline.await(admin.describeFeatures().featureMetadata());
    var supported = features.supportedFeatures().get(feature);
    if (supported == null) {
      throw new ExecutionException(new InvalidUpdateVersionException("No feature " + feature));
    }

    short wanted = level.isNull() ? supported.maxVersion() : level.shortValue();
    var current = features.finalizedFeatures().get(feature);
    boolean isDowngrade = current != null && wanted < current.maxVersionLevel();
    Class<?> types = Class.forName(FeatureUpdate.class.getName() + "$UpgradeType");
    Object type =
        types
            .getMethod("valueOf", String.class)
            .invoke(null, isDowngrade ? "SAFE_DOWNGRADE" : "UPGRADE");
    FeatureUpdate update =
        FeatureUpdate.class.getConstructor(short.class, types).newInstance(wanted, type);
    return admin.updateFeatures(Map.of(feature, update), new UpdateFeaturesOptions()).all();
  }
}
