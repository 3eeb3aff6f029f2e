package faultline.adapter.groups;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.Comparator;
import java.util.UUID;

/**
 * The translation of classic members' ids. Kafka's end in a random UUID, so the JVM gets a source
 * of randomness that puts the model's 64-bit id into the UUID's first and last four bytes.
 */
public final class MemberIds {
  static final String CLIENT_ID = "client";
  private static final int UUID_LENGTH = 36;
  private static long next;

  private MemberIds() {}

  /** Installs the source. Call it before the JVM's first random UUID. */
  public static void install() {
    Provider provider = new Provider("MemberIds", "1", "Member ids of a simulation") {};
    provider.put("SecureRandom.MemberIds", Source.class.getName());
    Security.insertProviderAt(provider, 1);
  }

  /** Sets the id that Kafka generates next. */
  public static void generateNext(JsonNode member) {
    next = member.asLong();
  }

  /** Returns a {@code group.instance.id}, or null for a dynamic member. */
  public static String instance(JsonNode owner) {
    return owner.path("instance").asLong() == 0 ? null : owner.get("instance").asText();
  }

  /** Returns the id that {@code ClassicGroup.generateMemberId} makes of the model's. */
  public static String toKafka(JsonNode member, String instance) {
    long id = member.asLong();
    // The constants are the version and the variant of a random UUID.
    UUID uuid = new UUID(id >>> 32 << 32 | 0x4000, id & 0xffffffffL | Long.MIN_VALUE);
    return (instance == null ? CLIENT_ID : instance) + "-" + uuid;
  }

  /** Returns the model's id as a decimal number, or null for no id. */
  public static String toModel(String member) {
    if (member == null || member.isEmpty()) {
      return null;
    }
    UUID uuid = uuid(member);
    long upper = uuid.getMostSignificantBits() >>> 32 << 32;
    return Long.toUnsignedString(upper | uuid.getLeastSignificantBits() & 0xffffffffL);
  }

  /** Returns an order of Kafka's ids that agrees with the order of the model's. */
  public static Comparator<String> order() {
    return Comparator.comparing(id -> id.substring(Math.max(0, id.length() - UUID_LENGTH)));
  }

  private static UUID uuid(String member) {
    return UUID.fromString(member.substring(member.length() - UUID_LENGTH));
  }

  /** The source behind {@code UUID.randomUUID}. */
  public static final class Source extends SecureRandomSpi {
    private static final long serialVersionUID = 1;

    @Override
    protected void engineNextBytes(byte[] bytes) {
      ByteBuffer.wrap(bytes).putInt(0, (int) (next >>> 32)).putInt(bytes.length - 4, (int) next);
    }

    @Override
    protected void engineSetSeed(byte[] seed) {
      throw new UnsupportedOperationException("the ids are given");
    }

    @Override
    protected byte[] engineGenerateSeed(int length) {
      throw new UnsupportedOperationException("the ids are given");
    }
  }
}
