package io.millrace.metadata.codec;

import org.apache.kafka.common.config.ConfigResource;

/** Reads and writes the configuration resources of commands and images. */
final class ResourceFields {
    private ResourceFields() {}

    static MetadataWriter write(MetadataWriter out, ConfigResource resource) {
        return out.int8(resource.type().id()).string(resource.name());
    }

    static ConfigResource read(MetadataReader in) {
        int id = in.int8();
        ConfigResource.Type type = ConfigResource.Type.forId((byte) id);
        if (type.id() != id) {
            throw MetadataFormatException.newer("Configuration resource type " + id);
        }
        return new ConfigResource(type, in.string());
    }
}
