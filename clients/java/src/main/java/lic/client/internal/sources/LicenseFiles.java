package lic.client.internal.sources;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.License;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.local.HostFacts;
import lic.client.internal.local.LocalSource;
import lic.client.internal.local.Machine;
import lic.client.internal.runtime.Disk;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Setting;
import lic.client.internal.runtime.Threads;
import lic.client.internal.servers.Address;
import lic.client.internal.time.Clocks;

/** Reads and verifies the license files of a setting, or else the shipped trial. */
final class LicenseFiles {
  private static final int FILE_BYTES_MAX = 1_250_000;
  private static final int DIRECTORY_FILES_MAX = 256;

  private record Issue(double atMs, SeatSource source) {}

  /** The local licenses and the unusable files, in their order. */
  final List<SeatSource> sources = new ArrayList<>();

  /** The servers of the setting, then those of its licenses. */
  final List<Address> addresses;

  private final Map<String, Issue> newest = new HashMap<>();
  private final Options options;
  private final Threads threads;
  private HostFacts facts;

  LicenseFiles(Setting setting, Options options, Threads threads) {
    this.options = options;
    this.threads = threads;
    addresses = new ArrayList<>(setting.addresses());
    if (setting.isEmpty()) {
      addText(new Source(Source.Kind.TRIAL), options.trial());
    }
    for (String path : setting.paths()) {
      try {
        addPath(Path.of(path).toAbsolutePath().normalize(), true);
      } catch (InvalidPathException cause) {
        addUnreadable(new Source(Source.Kind.FILE), cause);
      }
    }
  }

  private void addPath(Path path, boolean mayBeDirectory) {
    var name = new Source(Source.Kind.FILE, Optional.of(path));
    try {
      if (!mayBeDirectory || !Files.isDirectory(path)) {
        addText(name, Disk.readText(path, FILE_BYTES_MAX));
        return;
      }
      List<Path> files = Disk.list(path, file -> file.matches("(?i)[^.].*\\.lic"));
      if (files.isEmpty() || files.size() > DIRECTORY_FILES_MAX) {
        throw new IOException(
            "expected 1 to " + DIRECTORY_FILES_MAX + " files *.lic, found " + files.size());
      }
      files.forEach(file -> addPath(file, false));
    } catch (IOException cause) {
      addUnreadable(name, cause);
    }
  }

  private void addUnreadable(Source name, Exception cause) {
    String why = cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage();
    String message =
        "No license can be read from "
            + name
            + ": "
            + (cause instanceof NoSuchFileException ? "it does not exist" : why)
            + ".";
    sources.add(
        new FailedSource(
            name, new LicenseException("LICENSE_UNREADABLE", message, Map.of(), cause)));
  }

  private void addText(Source name, String text) {
    orAddFailure(
        name,
        () -> {
          List<JsonObject> files = JsonParser.objects(text);
          if (files.isEmpty()) {
            throw new MalformedException("it is empty");
          }
          files.forEach(file -> orAddFailure(name, () -> addLicense(name, file)));
        });
  }

  private void orAddFailure(Source name, Runnable add) {
    try {
      add.run();
    } catch (MalformedException cause) {
      sources.add(
          new FailedSource(
              name,
              new LicenseException(
                  "LICENSE_INVALID", "The license is invalid: " + cause.getMessage() + ".")));
    } catch (LicenseException cause) {
      if (cause.code().equals("CANCELLED")) {
        throw cause;
      }
      sources.add(new FailedSource(name, cause));
    }
  }

  private void addLicense(Source name, JsonObject file) {
    License.verify(file.toString(), options.vendor().keys());
    boolean isShipped = name.kind() == Source.Kind.TRIAL;
    boolean hasServers = !file.objects("servers").isEmpty();
    if (options.vendor().revokedLicenses().contains(file.text("id"))) {
      throw refusal(file, "LICENSE_REVOKED", "is revoked. Ask the vendor for a new license.");
    } else if (hasServers && isShipped) {
      throw refusal(file, "LICENSE_NEEDS_SERVERS", "has servers, so it can't be a shipped trial.");
    } else if (hasServers) {
      List<String> byRank =
          file.objects("servers").stream()
              .sorted(Comparator.comparingDouble(server -> server.number("rank")))
              .map(server -> server.text("address"))
              .toList();
      addresses.addAll(Address.parseList(String.join(",", byRank), name.toString()));
    } else if (isShipped || options.localLicenses()) {
      addLocal(name, new LocalLicense(file));
    } else {
      throw refusal(
          file,
          "LOCAL_LICENSES_DISABLED",
          "has no servers, and this product does not accept such licenses. Ask its vendor.");
    }
  }

  private void addLocal(Source name, LocalLicense license) {
    license.checkTerms();
    checkHost(license.file());
    Issue known = newest.get(license.key());
    if (known != null && known.atMs >= license.issuedAtMs()) {
      return;
    } else if (known != null) {
      sources.remove(known.source);
    }
    Path store =
        options.licenseStore() != null
            ? options.licenseStore()
            : options.site().licenseStore(license.file().text("vendor"));
    var source =
        new LocalSource(license, name, store, options.identity().opening(), Clocks.SYSTEM, threads);
    newest.put(license.key(), new Issue(license.issuedAtMs(), source));
    sources.add(source);
  }

  private void checkHost(JsonObject file) {
    if (!file.has("hostId")) {
      return;
    }
    facts = facts == null ? Machine.facts(options.site()) : facts;
    if (!facts.isHost(file.text("hostId"))) {
      throw refusal(
          file,
          "HOST_ID_MISMATCH",
          "is for another machine. This machine's host id is "
              + facts.hostId().orElse("unknown")
              + ".");
    }
  }

  private static LicenseException refusal(JsonObject file, String code, String why) {
    return new LicenseException(code, "License " + file.text("id") + " " + why);
  }
}
