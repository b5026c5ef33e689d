package lic.client.internal.license;

import lic.client.internal.json.JsonObject;

/** Whom a request is for. A user or project that is null is the client's own. */
public record Holder(String user, String project, String label) {
  /** The client itself, without a label. */
  public static final Holder NONE = new Holder(null, null, null);

  /** An empty label is none. */
  public Holder {
    label = "".equals(label) ? null : label;
  }

  /** Whether servers that ignore these fields would book the request under another name. */
  public boolean hasNames() {
    return user != null || project != null;
  }

  /** The fields of a checkout or a consumption. */
  public JsonObject toJson() {
    return JsonObject.EMPTY.with("user", user).with("project", project).with("label", label);
  }
}
