package lic.client;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import lic.client.internal.site.FileNames;

/**
 * Where a seat or a listed feature comes from.
 *
 * @param kind the kind of license
 * @param path the absolute path of a {@link Kind#FILE}, otherwise empty
 */
public record Source(Kind kind, Optional<Path> path) {
  /** The kinds of sources. */
  public enum Kind {
    /** A license without servers in a license directory, or named by a setting. */
    FILE,
    /** The trial that the product ships. */
    TRIAL,
    /** The license servers. */
    SERVER,
    /** A borrow. */
    BORROW;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Makes a source without a path.
   *
   * @param kind the kind of license
   */
  public Source(Kind kind) {
    this(kind, Optional.empty());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Source that && kind == that.kind && path.equals(that.path);
  }

  @Override
  public int hashCode() {
    return Objects.hash(kind, path);
  }

  @Override
  public String toString() {
    return path.map(FileNames::text).orElse(kind.toString());
  }
}
