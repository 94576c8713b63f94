package io.millrace.connect.converter;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.jspecify.annotations.Nullable;

/** Generates schemas of Connect and values for them. */
final class RandomConnectData {
    static final long SEED = Long.getLong("seed", 1);

    private static final List<Schema.Type> PRIMITIVES =
            Stream.of(Schema.Type.values()).filter(Schema.Type::isPrimitive).toList();
    private static final List<String> TEXTS = List.of("", "a", "null", "Zoë \"\\\n\0 😀", "0", "x".repeat(300));
    private static final List<String> ODD_NAMES =
            List.of("my-shop.public.Value", "order total", "9", "größe", "message");
    private static final long[] EDGES = {0, 1, -1, Long.MIN_VALUE, Long.MAX_VALUE, Integer.MIN_VALUE, Integer.MAX_VALUE
    };

    /** The features that some judges lack. */
    enum Feature {
        DEFAULTS,
        ODD_NAMES,
        OTHER_MAP_KEYS
    }

    private final Random random;
    private final Set<Feature> features;
    private int names;

    RandomConnectData(int round, Feature... features) {
        random = new Random(new Random(SEED).nextLong() + 7_919L * round);
        this.features = Set.of(features);
    }

    Schema struct() {
        return struct(0).build();
    }

    private SchemaBuilder struct(int depth) {
        SchemaBuilder struct = SchemaBuilder.struct();
        if (!features.contains(Feature.ODD_NAMES)) {
            struct.name("shop.Type" + names++);
        } else if (random.nextBoolean()) {
            struct.name(pick(ODD_NAMES));
        }
        Schema previous = null;
        for (int i = random.nextInt(depth == 0 ? 12 : 4); i >= 0; i--) {
            String name = features.contains(Feature.ODD_NAMES) ? pick(ODD_NAMES) + i : "field" + i;
            previous = previous != null && random.nextInt(6) == 0 ? previous : schema(depth + 1);
            struct.field(name, previous);
        }
        return struct;
    }

    Schema schema(int depth) {
        SchemaBuilder builder = switch (random.nextInt(depth < 4 ? 8 : 5)) {
            case 0 -> Decimal.builder(random.nextInt(6));
            case 1 -> pick(List.of(Date.builder(), Time.builder(), Timestamp.builder()));
            case 5 -> SchemaBuilder.array(schema(depth + 1));
            case 6 ->
                SchemaBuilder.map(
                        features.contains(Feature.OTHER_MAP_KEYS)
                                ? pick(List.of(
                                        Schema.STRING_SCHEMA, Schema.INT16_SCHEMA, Schema.OPTIONAL_STRING_SCHEMA))
                                : Schema.STRING_SCHEMA,
                        schema(depth + 1));
            case 7 -> struct(depth);
            default -> SchemaBuilder.type(pick(PRIMITIVES));
        };
        if (builder.name() == null && builder.type().isPrimitive() && random.nextInt(4) == 0) {
            builder.name("io.debezium.Kind").version(2).parameter("length", pick(TEXTS));
        }
        if (features.contains(Feature.DEFAULTS) && builder.type().isPrimitive() && random.nextBoolean()) {
            builder.defaultValue(present(builder));
        }
        return (random.nextBoolean() ? builder.optional() : builder).build();
    }

    private @Nullable Object value(Schema schema) {
        return schema.isOptional() && random.nextInt(3) == 0 ? null : present(schema);
    }

    Object present(Schema schema) {
        long number = random.nextBoolean() ? random.nextLong() : EDGES[random.nextInt(EDGES.length)];
        return switch (String.valueOf(schema.name())) {
            case Decimal.LOGICAL_NAME ->
                new BigDecimal(
                        BigInteger.valueOf(number).shiftLeft(random.nextInt(2) * 70),
                        Integer.parseInt(schema.parameters().getOrDefault("scale", "0")));
            case Date.LOGICAL_NAME -> Date.toLogical(schema, (int) (number % 100_000));
            case Time.LOGICAL_NAME -> Time.toLogical(schema, Math.floorMod(number, 86_400_000));
            case Timestamp.LOGICAL_NAME -> Timestamp.toLogical(schema, number % 10_000_000_000_000L);
            default -> ofType(schema, number);
        };
    }

    private Object ofType(Schema schema, long number) {
        return switch (schema.type()) {
            case INT8 -> Byte.valueOf((byte) number);
            case INT16 -> Short.valueOf((short) number);
            case INT32 -> Integer.valueOf((int) number);
            case INT64 -> Long.valueOf(number);
            case FLOAT32 -> Float.valueOf((float) number / 7);
            case FLOAT64 -> Double.valueOf((double) number / 7);
            case BOOLEAN -> Boolean.valueOf(random.nextBoolean());
            case STRING -> pick(TEXTS);
            case BYTES -> Utils.utf8(pick(TEXTS));
            case ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                for (int i = random.nextInt(4); i > 0; i--) {
                    list.add(value(schema.valueSchema()));
                }
                yield list;
            }
            case MAP -> {
                Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
                for (int i = random.nextInt(4); i > 0; i--) {
                    map.put(value(schema.keySchema()), value(schema.valueSchema()));
                }
                yield map;
            }
            case STRUCT -> {
                var struct = new Struct(schema);
                schema.fields().forEach(field -> struct.put(field, value(field.schema())));
                yield struct;
            }
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Makes a value comparable: structs become maps with their nulls, and bytes become text. */
    static @Nullable Object plain(@Nullable Object value) {
        Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
        return switch (value) {
            case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
            case ByteBuffer buffer -> plain(Utils.toArray(buffer));
            case List<?> list -> list.stream().map(RandomConnectData::plain).toList();
            case Map<?, ?> map -> {
                map.forEach((key, each) -> entries.put(key, plain(each)));
                yield entries;
            }
            case Struct struct -> {
                struct.schema()
                        .fields()
                        .forEach(field -> entries.put(field.name(), plain(struct.getWithoutDefault(field.name()))));
                yield entries;
            }
            case null, default -> value;
        };
    }
}
