package io.millrace.metadata.codec;

import io.millrace.metadata.legacy.ImageFormatV4;
import java.util.Map;

/** Versions of Kafka features inside a command or an image, see {@link ImageFormatV4}. */
final class FeatureFields {
    private FeatureFields() {}

    static void write(MetadataWriter out, Map<String, Integer> versions) {
        out.map(versions, (name, version) -> out.string(name).int32(version));
    }

    static Map<String, Integer> read(MetadataReader in) {
        return Map.copyOf(in.map(ImageFormatV4.MIN_FEATURE_BYTES, in::string, in::int32));
    }
}
