package io.millrace.broker.api.configs;

import io.millrace.metadata.config.DescribedConfig;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/**
 * Converts described configurations for one DescribeConfigs response. Resources with the same configuration share a
 * message that is encoded once, so that the memory of a response for thousands of topics does not grow with their
 * documentation. Not thread-safe.
 */
final class SharedConfigResults {
    private final short version;
    private final DescribeConfigsRequestData request;
    private final IdentityHashMap<DescribedConfig, DescribeConfigsResourceResult> results = new IdentityHashMap<>();
    private final IdentityHashMap<List<DescribedConfig>, List<DescribeConfigsResourceResult>> lists =
            new IdentityHashMap<>();

    SharedConfigResults(short version, DescribeConfigsRequestData request) {
        this.version = version;
        this.request = request;
    }

    List<DescribeConfigsResourceResult> results(List<DescribedConfig> configs) {
        return lists.computeIfAbsent(
                configs, list -> list.stream().map(this::result).toList());
    }

    private DescribeConfigsResourceResult result(DescribedConfig config) {
        return results.computeIfAbsent(config, this::encode);
    }

    private DescribeConfigsResourceResult encode(DescribedConfig config) {
        Encoded result = new Encoded();
        result.setName(config.key().name())
                .setValue(config.value())
                .setReadOnly(config.readOnly())
                .setConfigSource(config.source().id())
                .setIsSensitive(config.key().sensitive())
                .setSynonyms(request.includeSynonyms() ? synonyms(config) : List.of())
                .setConfigType(ConfigType.valueOf(config.key().type().name()).id())
                .setDocumentation(request.includeDocumentation() ? config.key().documentation() : null);
        result.encode(version);
        return result;
    }

    private static List<DescribeConfigsSynonym> synonyms(DescribedConfig config) {
        return config.synonyms().stream()
                .map(synonym -> new DescribeConfigsSynonym()
                        .setName(synonym.name())
                        .setValue(synonym.value())
                        .setSource(synonym.source().id()))
                .toList();
    }

    /** A result that is encoded in advance. Its bytes are shared, so they do not count as memory of the response. */
    private static final class Encoded extends DescribeConfigsResourceResult {
        private byte[] bytes = {};

        void encode(short version) {
            ObjectSerializationCache cache = new ObjectSerializationCache();
            MessageSizeAccumulator size = new MessageSizeAccumulator();
            super.addSize(size, cache, version);
            ByteBufferAccessor target = new ByteBufferAccessor(ByteBuffer.allocate(size.totalSize()));
            super.write(target, cache, version);
            bytes = target.buffer().array();
        }

        @Override
        public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
            size.addZeroCopyBytes(bytes.length);
        }

        @Override
        public void write(Writable target, ObjectSerializationCache cache, short version) {
            target.writeByteArray(bytes);
        }
    }
}
