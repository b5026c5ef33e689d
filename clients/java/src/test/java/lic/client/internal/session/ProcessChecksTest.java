package lic.client.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.stream.LongStream;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import org.junit.jupiter.api.Test;

class ProcessChecksTest {
  private static final JsonObject PROCESS = JsonObject.EMPTY.with("machine", "desk").with("id", 1);

  private final ScriptedServer server = new ScriptedServer(1);

  /** The first checkout of a session, which the server leaves unanswered. */
  private Call pendingCheckout() {
    var wanted = new Claim.Wanted("compare", null, null, null, null, 1, 1);
    Call call = Call.checkout(List.of(wanted), Call.TIMEOUT_MS_DEFAULT, 0);
    server.answerNext("checkout", "{}");
    server.client.begin(call);
    server.run(0);
    return call;
  }

  private void askAbout(List<Long> ids) {
    server.send("{'t':'checkProcesses','number':7,'ids':" + ids + "}");
  }

  @Test
  void namesItsProcessAnewInEachHello() {
    server.process = PROCESS;
    pendingCheckout();
    server.process = PROCESS.with("machine", "renamed");
    server.disconnect();
    server.run(1000);
    List<String> machines =
        server.heard("hello").stream().map(one -> one.object("process").text("machine")).toList();
    assertEquals(List.of("desk", "renamed"), machines);
  }

  @Test
  void answersEachQuestionBeforeItsSessionIsBound() {
    server.process = PROCESS;
    pendingCheckout();
    askAbout(List.of(-1L, 3L, 4L));
    askAbout(List.of());
    assertEquals(
        List.of(
            "{\"t\":\"processesEnded\",\"number\":7,\"ids\":[4]}",
            "{\"t\":\"processesEnded\",\"number\":7,\"ids\":[]}"),
        server.heard("processesEnded").stream().map(JsonObject::toString).toList());
  }

  @Test
  void looksAtTheFirst32Processes() {
    server.process = PROCESS;
    pendingCheckout();
    List<Long> ended = LongStream.rangeClosed(1, 33).map(id -> 2 * id).boxed().toList();
    askAbout(ended);
    assertEquals(ended.subList(0, 32), server.heard("processesEnded").get(0).wholes("ids"));
  }

  @Test
  void ignoresTheQuestionIfItsHelloHasNamedNoProcess() {
    pendingCheckout();
    server.process = PROCESS;
    askAbout(List.of(4L));
    assertFalse(server.heard("hello").get(0).has("process"));
    assertEquals(List.of(), server.heard("processesEnded"));
  }

  @Test
  void doesNotTakeQuestionsForAnAnswerToItsRequest() {
    server.process = PROCESS;
    Call call = pendingCheckout();
    for (int questions = 0; questions < 10; questions++) {
      askAbout(List.of(4L));
      server.run(server.repeatAfterMs);
    }
    assertEquals(2, server.heard("checkout").size());
    assertInstanceOf(Call.Done.class, call.updates().poll());
  }
}
