package io.millrace.compat.connect;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.storage.Converter;

/**
 * Converts three orders with each included converter, and prints the format, the topic and the value in Base64 for each. It runs with the
 * jars of a worker. Its argument is the URL of the registry.
 */
final class ConverterProgram {
    enum Format {
        AVRO("io.confluent.connect.avro.AvroConverter"),
        JSON("io.millrace.connect.converter.MillraceJsonSchemaConverter"),
        PROTOBUF("io.millrace.connect.converter.MillraceProtobufConverter");

        private final String converter;

        Format(String converter) {
            this.converter = converter;
        }

        String topic() {
            return "orders_" + name();
        }
    }

    private ConverterProgram() {}

    public static void main(String[] arguments) throws Exception {
        for (Format format : Format.values()) {
            try (Converter converter = Class.forName(format.converter)
                    .asSubclass(Converter.class)
                    .getConstructor()
                    .newInstance()) {
                converter.configure(Map.of("schema.registry.url", arguments[0]), false);
                for (Struct order : orders()) {
                    byte[] value = converter.fromConnectData(format.topic(), order.schema(), order);
                    System.out.println(format + " " + format.topic() + " "
                            + Base64.getEncoder().encodeToString(value));
                }
            }
        }
    }

    /** The second order has null in fields with a default, and leaves out a required one. The third has an added column. */
    private static List<Struct> orders() {
        var first = columns().build();
        var second = columns().field("tax", decimal("0.19").build()).build();
        return List.of(
                new Struct(first)
                        .put("id", 1)
                        .put("price", new BigDecimal("-1234.56"))
                        .put("day", at("1969-12-31T00:00:00Z"))
                        .put("placed", at("2024-02-29T12:30:00.123Z"))
                        .put("note", "Zoë")
                        .put("size", 7),
                new Struct(first).put("id", 2),
                new Struct(second)
                        .put("id", 3)
                        .put("price", new BigDecimal("0.10"))
                        .put("day", at("2024-02-29T00:00:00Z"))
                        .put("placed", at("1969-12-31T23:59:59.999Z"))
                        .put("note", "")
                        .put("size", 0)
                        .put("tax", new BigDecimal("0.07")));
    }

    private static SchemaBuilder columns() {
        return SchemaBuilder.struct()
                .name("shop.Order")
                .field("id", SchemaBuilder.int32().build())
                .field("price", decimal("9.90").build())
                .field(
                        "day",
                        Date.builder()
                                .optional()
                                .defaultValue(at("2000-01-01T00:00:00Z"))
                                .build())
                .field("placed", Timestamp.builder().optional().build())
                .field(
                        "note",
                        SchemaBuilder.string().optional().defaultValue("none").build())
                .field("size", SchemaBuilder.int32().defaultValue(3).build());
    }

    private static SchemaBuilder decimal(String defaultValue) {
        return Decimal.builder(2)
                .parameter("connect.decimal.precision", "12")
                .optional()
                .defaultValue(new BigDecimal(defaultValue));
    }

    private static java.util.Date at(String instant) {
        return java.util.Date.from(Instant.parse(instant));
    }
}
