package io.millrace.protocol;

import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A message that is so frequent that it has a class of its own, which takes less CPU than Kafka's generated one. Everything that is rare goes through
 * the generated class. It has no tagged fields.
 */
public sealed interface HandCodedMessage extends ApiMessage permits ProduceBatches, ProduceAcknowledgement {
    /** Returns the same message in Kafka's generated class. */
    ApiMessage toGenerated();

    @Override
    default short apiKey() {
        return toGenerated().apiKey();
    }

    @Override
    default short lowestSupportedVersion() {
        return toGenerated().lowestSupportedVersion();
    }

    @Override
    default short highestSupportedVersion() {
        return toGenerated().highestSupportedVersion();
    }

    @Override
    default void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        toGenerated().addSize(size, cache, version);
    }

    @Override
    default void write(Writable target, ObjectSerializationCache cache, short version) {
        toGenerated().write(target, cache, version);
    }

    @Override
    default void read(Readable source, short version) {
        throw new UnsupportedOperationException("The fields of " + getClass().getSimpleName() + " cannot be replaced");
    }

    @Override
    default List<RawTaggedField> unknownTaggedFields() {
        return List.of();
    }

    @Override
    default Message duplicate() {
        return toGenerated().duplicate();
    }
}
