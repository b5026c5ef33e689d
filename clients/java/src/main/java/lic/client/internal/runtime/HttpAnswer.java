package lic.client.internal.runtime;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An answer in HTTP/1.1 (RFC 9112). A missing field is empty. */
record HttpAnswer(int status, String location, String retryAfter, String text) {
  private static final int HEAD_BYTES_MAX = 65_536;
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})\\b");

  /** Skips interim answers, and reads the final one whole. */
  static HttpAnswer read(InputStream input) throws IOException {
    String head = readHead(input);
    while (statusOf(head) < 200) {
      head = readHead(input);
    }
    var body = new ByteArrayOutputStream();
    String length = statusOf(head) == 204 ? "0" : field(head, "Content-Length");
    if (field(head, "Transfer-Encoding").equalsIgnoreCase("chunked")) {
      for (long size = chunkSize(input); size > 0; size = chunkSize(input)) {
        copy(input, size, body);
        readLine(input, HEAD_BYTES_MAX);
      }
    } else if (length.isEmpty()) {
      copy(input, -1, body);
    } else {
      copy(input, sizeOf(length, 10), body);
    }
    return new HttpAnswer(
        statusOf(head),
        field(head, "Location"),
        field(head, "Retry-After"),
        body.toString(StandardCharsets.UTF_8));
  }

  /**
   * Reads single bytes, since whatever follows a proxy's head belongs to TLS. A line may end with a
   * bare line feed.
   */
  static String readHead(InputStream input) throws IOException {
    var head = new StringBuilder();
    String line;
    do {
      line = readLine(input, HEAD_BYTES_MAX - head.length());
      head.append(line);
    } while (!line.equals("\n") && !line.equals("\r\n"));
    return head.toString();
  }

  static int statusOf(String head) throws IOException {
    Matcher status = STATUS.matcher(head);
    if (!status.lookingAt()) {
      throw new IOException("the response is not HTTP");
    }
    return Integer.parseInt(status.group(1));
  }

  /** The pause that {@code Retry-After} asks for in whole seconds, or 0. */
  double retryAfterMs() {
    return retryAfter.matches("\\d+") ? 1000 * Double.parseDouble(retryAfter) : 0;
  }

  private static String field(String head, String name) {
    Matcher field = Pattern.compile("(?i)\n" + name + ":([^\n]*)").matcher(head);
    return field.find() ? field.group(1).strip() : "";
  }

  private static long chunkSize(InputStream input) throws IOException {
    return sizeOf(readLine(input, HEAD_BYTES_MAX).split(";", 2)[0].strip(), 16);
  }

  private static long sizeOf(String digits, int radix) throws IOException {
    if (!digits.matches(radix == 16 ? "\\p{XDigit}{1,15}" : "\\d{1,15}")) {
      throw new IOException("the response is not HTTP");
    }
    return Long.parseLong(digits, radix);
  }

  /** A negative {@code size} copies all that follows. */
  private static void copy(InputStream input, long size, ByteArrayOutputStream body)
      throws IOException {
    int room = VendorService.ANSWER_BYTES_MAX - body.size();
    byte[] bytes = input.readNBytes(size < 0 || size > room ? room + 1 : (int) size);
    if (bytes.length > room) {
      throw new IOException("its response exceeds " + VendorService.ANSWER_BYTES_MAX + " bytes");
    } else if (bytes.length < size) {
      throw new EOFException();
    }
    body.write(bytes);
  }

  private static String readLine(InputStream input, int bytesMax) throws IOException {
    var text = new StringBuilder();
    while (text.isEmpty() || text.charAt(text.length() - 1) != '\n') {
      int next = input.read();
      if (next < 0) {
        throw new EOFException();
      } else if (text.length() == bytesMax) {
        throw new IOException("the response is too long");
      }
      text.append((char) next);
    }
    return text.toString();
  }
}
