package io.millrace.metadata.state;

/** An object that identifies the object store. The same URL can lead to different stores: by another endpoint, or by a missing mount. */
public record StoreMarker(String url, String key) {}
