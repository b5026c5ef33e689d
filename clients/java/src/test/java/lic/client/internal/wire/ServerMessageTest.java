package lic.client.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.MalformedException;
import lic.client.testing.Repository;
import lic.client.testing.Samples;
import org.junit.jupiter.api.Test;

class ServerMessageTest {
  private static final List<JsonObject> RECORDED =
      Stream.of("seat", "denied", "failover", "revoked", "metered", "refused")
          .flatMap(
              name ->
                  JsonParser.objects(
                      Repository.read("packages/protocol/conversations/" + name + ".jsonl"))
                      .stream())
          .filter(line -> line.has("server"))
          .map(line -> line.object("server"))
          .toList();

  @Test
  void readsEveryRecordedMessage() {
    assertFalse(RECORDED.isEmpty());
    for (JsonObject message : RECORDED) {
      assertEquals(message.text("t"), ServerMessage.parse(message.toString()).type());
    }
  }

  @Test
  void refusesAWrongMemberOrYieldsAUsableMessage() {
    Samples.forSeeds(
        2000,
        random -> {
          JsonObject message = RECORDED.get(random.nextInt(RECORDED.size())).without("license");
          String name = List.copyOf(message.names()).get(random.nextInt(message.names().size()));
          String text =
              random.nextBoolean()
                  ? Samples.damaged(message.toString(), random)
                  : message.with(name, Samples.json(random, 1)).toString();
          ServerMessage read;
          try {
            read = ServerMessage.parse(text);
          } catch (MalformedException refused) {
            return;
          }
          assertTrue(
              read.leaseExtensionMs() >= 0 && (!read.isGranting() || read.epoch() >= 1), text);
        });
  }

  @Test
  void passesTypesOfNewerServers() {
    assertInstanceOf(Body.Empty.class, ServerMessage.parse("{\"t\":\"news\",\"more\":[]}").body());
  }
}
