package lic.client.internal.site;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.IntStream;
import lic.client.internal.json.MalformedException;

/** Decodes files as mail programs and editors save them: in UTF-8, UTF-16 or Windows-1252. */
public final class Texts {
  private static final int SAMPLE_BYTES = 1024;
  private static final int NARROW_BYTES_MIN = 256;

  private Texts() {}

  /** Throws {@link MalformedException} for UTF-32 and for binary data. */
  public static String decode(byte[] content) {
    byte[] bytes = withoutPadding(content);
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(3, bytes.length));
    Charset unicode =
        start.startsWith("fffe") || start.startsWith("feff")
            ? StandardCharsets.UTF_16
            : unmarked(bytes);
    int from = start.equals("efbbbf") ? 3 : 0;
    String text;
    try {
      text =
          unicode.newDecoder().decode(ByteBuffer.wrap(bytes, from, bytes.length - from)).toString();
    } catch (CharacterCodingException notUnicode) {
      text = lineByLine(bytes, from);
    }
    if (text.indexOf(0) >= 0) {
      throw new MalformedException("it is no text in UTF-8, UTF-16 or Windows-1252");
    }
    return text;
  }

  /** The lines of one file may come from different editors. */
  private static String lineByLine(byte[] bytes, int from) {
    var text = new StringBuilder();
    int start = from;
    for (int end = from + 1; end <= bytes.length; end++) {
      if (end == bytes.length || bytes[end] == '\n' || bytes[end] == '\r') {
        byte[] line = Arrays.copyOfRange(bytes, start, end);
        String inUtf8 = new String(line, StandardCharsets.UTF_8);
        boolean isValid = Arrays.equals(inUtf8.getBytes(StandardCharsets.UTF_8), line);
        text.append(isValid ? inUtf8 : new String(line, Charset.forName("windows-1252")));
        start = end;
      }
    }
    return text.toString();
  }

  /**
   * A program that writes a whole buffer leaves zeros at the end. One of them may belong to a
   * character in UTF-16.
   */
  private static byte[] withoutPadding(byte[] bytes) {
    int firstZero = IntStream.range(0, bytes.length).filter(at -> bytes[at] == 0).min().orElse(0);
    // A long text without a zero or a mark of UTF-16 ends at its first zero, whatever follows.
    if (firstZero >= NARROW_BYTES_MIN && Byte.toUnsignedInt(bytes[0]) < 0xFE) {
      return Arrays.copyOf(bytes, firstZero);
    }
    int length = bytes.length;
    while (length > 0 && bytes[length - 1] == 0) {
      length--;
    }
    if (length == 0 || length == bytes.length) {
      return bytes;
    }
    return Arrays.copyOf(bytes, firstZero < length ? length + length % 2 : length);
  }

  /** In Latin text in UTF-16, every other byte is zero. */
  private static Charset unmarked(byte[] bytes) {
    int length = Math.min(bytes.length, SAMPLE_BYTES);
    int[] zeros = new int[2];
    for (int at = 0; at < length; at++) {
      zeros[at % 2] += bytes[at] == 0 ? 1 : 0;
    }
    if (4 * (zeros[0] + zeros[1]) < length) {
      return StandardCharsets.UTF_8;
    }
    return zeros[1] > zeros[0] ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
  }
}
