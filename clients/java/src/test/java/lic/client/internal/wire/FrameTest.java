package lic.client.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import lic.client.internal.json.JsonWriter;
import lic.client.testing.Samples;
import org.junit.jupiter.api.Test;

class FrameTest {
  private static Frame read(byte[] bytes) {
    try {
      return Frame.read(new ByteArrayInputStream(bytes));
    } catch (IOException refused) {
      throw new UncheckedIOException(refused);
    }
  }

  private static IOException refusal(byte[] bytes) {
    return assertThrows(UncheckedIOException.class, () -> read(bytes)).getCause();
  }

  private static byte[] header(int length, int kind) {
    return ByteBuffer.allocate(5).putInt(length).put((byte) kind).array();
  }

  @Test
  void readsWhatItWritesButNoPartOfIt() {
    Samples.forSeeds(
        300,
        random -> {
          var frame = new Frame(Frame.TEXT, JsonWriter.text(Samples.json(random, 2)));
          byte[] bytes = frame.encode();
          assertEquals(frame, read(bytes));
          assertInstanceOf(
              EOFException.class, refusal(Arrays.copyOf(bytes, random.nextInt(bytes.length))));
        });
  }

  @Test
  void refusesByTheHeaderAlone() {
    assertInstanceOf(EOFException.class, refusal(header(Frame.PAYLOAD_BYTES_MAX, Frame.TEXT)));
    for (byte[] header :
        List.of(
            header(Frame.PAYLOAD_BYTES_MAX + 1, Frame.TEXT),
            header(-1, Frame.TEXT),
            header(0, 2),
            header(1, Frame.PING))) {
      assertInstanceOf(ProtocolException.class, refusal(header));
    }
  }

  @Test
  void refusesTextThatIsNotUtf8() {
    assertInstanceOf(
        ProtocolException.class, refusal(new byte[] {0, 0, 0, 1, Frame.TEXT, (byte) 0xff}));
  }
}
