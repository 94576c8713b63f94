package io.millrace.metadata.codec;

/** Thrown for bytes that cannot be read, because they are damaged or were written by a newer version of Millrace. */
public final class MetadataFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean fromNewerVersion;

    public MetadataFormatException(String message) {
        this(message, false);
    }

    private MetadataFormatException(String message, boolean fromNewerVersion) {
        super(message);
        this.fromNewerVersion = fromNewerVersion;
    }

    public boolean isFromNewerVersion() {
        return fromNewerVersion;
    }

    /** @param unknown what this version does not support, such as "Broker state 9" */
    static MetadataFormatException newer(String unknown) {
        return new MetadataFormatException(
                unknown + " is not supported: the metadata was written by a newer Millrace. Upgrade this broker", true);
    }
}
