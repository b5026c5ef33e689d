package lic.client.internal.wire;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** A frame: the length of its payload (4 bytes, big-endian), its kind (1 byte), and the payload. */
public record Frame(int kind, String text) {
  /** A message. */
  public static final int TEXT = 1;

  /** The sender closes the connection in order. */
  public static final int END = 8;

  /** Asks for a sign of life. */
  public static final int PING = 9;

  /** A sign of life. */
  public static final int PONG = 10;

  static final int PAYLOAD_BYTES_MAX = 16 * 1024 * 1024;

  private static final int HEADER_BYTES = 5;

  /**
   * Blocks until a whole frame has arrived. Throws {@link ProtocolException} for bytes that are no
   * frame.
   */
  public static Frame read(InputStream input) throws IOException {
    ByteBuffer header = read(input, HEADER_BYTES);
    int length = header.getInt();
    int kind = header.get();
    boolean isControl = kind == END || kind == PING || kind == PONG;
    if (kind == TEXT ? length < 0 || length > PAYLOAD_BYTES_MAX : !isControl || length != 0) {
      throw new ProtocolException("it sent a frame that is too long, or of an unknown kind");
    }
    try {
      return new Frame(
          kind, StandardCharsets.UTF_8.newDecoder().decode(read(input, length)).toString());
    } catch (CharacterCodingException cause) {
      throw new ProtocolException("it sent text that is not UTF-8");
    }
  }

  /** Allocates memory only as the bytes arrive. */
  private static ByteBuffer read(InputStream input, int length) throws IOException {
    byte[] bytes = input.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException();
    }
    return ByteBuffer.wrap(bytes);
  }

  /** The bytes on the wire. */
  public byte[] encode() {
    byte[] payload = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(HEADER_BYTES + payload.length)
        .putInt(payload.length)
        .put((byte) kind)
        .put(payload)
        .array();
  }
}
