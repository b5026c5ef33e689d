import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Builds the jar with nothing but a JDK. In this directory: {@code java Build.java [DIRECTORY
 * [--all] [--strict]]}. The default directory is {@code target}. With {@code --all} it also gets
 * the sources, the Javadoc and the pom, as a Maven repository wants them. With {@code --strict} it
 * fails on every warning.
 */
final class Build {
  private static final String MODULE = "lic.client";
  private static final String SOURCES = "src/main/java";
  private static final String FROM_SOURCES =
      "--module-source-path "
          + MODULE
          + "="
          + SOURCES
          + " --module "
          + MODULE
          + " --release 17 -encoding UTF-8";
  private static final String STRICT =
      " -Werror -Xlint:all -Xdoclint:all/protected -Xdoclint/package:" + MODULE;

  private Build() {}

  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args.length > 0 ? args[0] : "target");
    Path pom = Path.of("pom.xml");
    Matcher version = Pattern.compile("<version>(.+?)</version>").matcher(Files.readString(pom));
    String stem =
        directory
            .resolve("lic-client-" + version.results().findFirst().orElseThrow().group(1))
            .toString();
    Path classes = directory.resolve("modules").resolve(MODULE);

    // javac would keep the class of an unchanged file, even if a method that it calls has changed.
    remove(classes);
    String checks = List.of(args).contains("--strict") ? STRICT : "";
    // Without inline concatenation, the first use of each + of strings would generate classes when
    // a product starts.
    run("javac", FROM_SOURCES + checks + " -g -XDstringConcat=inline -d", classes.getParent());
    Files.createDirectories(classes.resolve("META-INF"));
    for (Path file : List.of(Path.of("LICENSE"), Path.of("../../CHANGELOG.md"))) {
      // A copy of this directory alone has no changelog.
      if (Files.exists(file)) {
        Path copy = classes.resolve("META-INF").resolve(file.getFileName());
        Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    run("jar", "--create --file", stem + ".jar", "-C", classes, ".");
    if (List.of(args).contains("--all")) {
      Path pages = directory.resolve("apidocs");
      run("javadoc", FROM_SOURCES + " -quiet -notimestamp -Xdoclint:all -d", pages);
      run("jar", "--create --file", stem + "-javadoc.jar", "-C", pages, ".");
      run("jar", "--create --file", stem + "-sources.jar", "-C", SOURCES, ".");
      Files.copy(pom, Path.of(stem + ".pom"), StandardCopyOption.REPLACE_EXISTING);
    }
    System.out.println("Wrote " + stem + ".jar");
  }

  private static void remove(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /** Spaces separate the options, but not the further arguments, which may be paths. */
  private static void run(String tool, String options, Object... more) {
    String[] args =
        Stream.concat(Stream.of(options.split(" ")), Stream.of(more).map(Object::toString))
            .toArray(String[]::new);
    int status = ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, args);
    if (status != 0) {
      System.exit(status);
    }
  }
}
