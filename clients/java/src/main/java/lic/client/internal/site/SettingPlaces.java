package lic.client.internal.site;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import lic.client.LicenseException;
import lic.client.internal.json.MalformedException;

/**
 * The variables, files and directories in which a site names the servers and licenses of a vendor.
 */
public record SettingPlaces(Site site, String vendor) {
  static final int FILE_BYTES_MAX = 65_536;

  private static final String FILE_NAME = "license-servers.conf";
  private static final String GENERAL_VARIABLE = "LIC_SERVERS";

  /** The settings that have an entry or an error, in order. */
  public List<Setting> read() {
    var settings = new ArrayList<Setting>();
    for (String variable : variables()) {
      add(new Setting.Origin(site, variable, "", variable.equals(GENERAL_VARIABLE)), settings);
    }
    for (String file : files()) {
      String directory = file.substring(0, file.length() - FILE_NAME.length());
      add(
          new Setting.Origin(
              site, file, directory, !site.settingsPaths(vendor, FILE_NAME).contains(file)),
          settings);
    }
    return settings;
  }

  /** The user's license directory, if the user has a home, and then the machine's. */
  public List<String> licenseDirectories() {
    return site.settingsPaths(vendor, "licenses");
  }

  /** The error of a call without any source. */
  public LicenseException notConfigured(boolean hasLicenseDirectories) {
    String licenses =
        hasLicenseDirectories
            ? " A license file goes into " + String.join(" or ", licenseDirectories()) + "."
            : "";
    return new LicenseException(
        "SERVERS_NOT_CONFIGURED",
        "No license servers are configured. Set "
            + variables().get(0)
            + " to their names, separated by commas, or list them in one of these files: "
            + String.join(", ", files())
            + "."
            + licenses,
        Map.of("variables", variables(), "files", files()));
  }

  List<String> files() {
    var files = new LinkedHashSet<>(site.settingsPaths(vendor, FILE_NAME));
    files.addAll(site.settingsPaths("lic", FILE_NAME));
    return List.copyOf(files);
  }

  /** The variable in which a job gets a hosted key. */
  public String keyVariable() {
    return vendorVariable("KEY");
  }

  private String vendorVariable(String ending) {
    return vendor.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_')
        + "_LICENSE_"
        + ending;
  }

  private List<String> variables() {
    return List.of(vendorVariable("SERVERS"), GENERAL_VARIABLE);
  }

  private void add(Setting.Origin origin, List<Setting> settings) {
    try {
      String text =
          origin.directory().isEmpty() ? site.variable(origin.name(), "") : readFile(origin.name());
      Setting setting = Setting.parse(text, origin);
      if (!setting.isEmpty()) {
        settings.add(setting);
      }
    } catch (LicenseException cause) {
      settings.add(new Setting(origin, List.of(), List.of(), cause));
    }
  }

  /**
   * Empty if the file is missing, or in a directory that this user may not enter, such as a license
   * server's.
   */
  private static String readFile(String file) {
    try {
      Path path = FileNames.path(file);
      return Files.exists(path) ? Texts.decode(Disk.read(path, FILE_BYTES_MAX)) : "";
    } catch (InvalidPathException impossible) {
      return "";
    } catch (IOException | MalformedException cause) {
      throw new LicenseException(
          "SERVERS_NOT_CONFIGURED",
          "The list of license servers in " + file + " can't be read: " + Disk.reason(cause) + ".",
          Map.of("files", List.of(file)),
          cause);
    }
  }
}
