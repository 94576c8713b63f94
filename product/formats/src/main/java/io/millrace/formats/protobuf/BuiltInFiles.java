package io.millrace.formats.protobuf;

import static java.util.Map.entry;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.JavaFeaturesProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.protobuf.compiler.PluginProtos;
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.LocalizedTextProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import io.millrace.formats.schema.InvalidSchemaException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The files that clients import without registering them. Each is loaded on first use. */
final class BuiltInFiles {
    private static final String META = """
            syntax = "proto3";
            package confluent;
            message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
            extend google.protobuf.FileOptions { Meta file_meta = 1088; }
            extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
            extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
            extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
            extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
            import "google/protobuf/descriptor.proto";
            """;

    private static final String DECIMAL = """
            syntax = "proto3";
            package confluent.type;
            message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
            """;

    /** protobuf-java has only the features of Java. These declarations have the names and numbers of the other languages' features. */
    private static final String CPP_FEATURES = features("CppFeatures cpp = 1000", """
            message CppFeatures {
              enum StringType { STRING_TYPE_UNKNOWN = 0; VIEW = 1; CORD = 2; STRING = 3; }
              optional bool legacy_closed_enum = 1;
              optional StringType string_type = 2;
              optional bool enum_name_uses_string_view = 3;
            }
            """);

    private static final String GO_FEATURES = features("GoFeatures go = 1002", """
            message GoFeatures {
              enum APILevel { API_LEVEL_UNSPECIFIED = 0; API_OPEN = 1; API_HYBRID = 2; API_OPAQUE = 3; }
              enum StripEnumPrefix {
                STRIP_ENUM_PREFIX_UNSPECIFIED = 0;
                STRIP_ENUM_PREFIX_KEEP = 1;
                STRIP_ENUM_PREFIX_GENERATE_BOTH = 2;
                STRIP_ENUM_PREFIX_STRIP = 3;
              }
              optional bool legacy_unmarshal_json_enum = 1;
              optional APILevel api_level = 2;
              optional StripEnumPrefix strip_enum_prefix = 3;
            }
            """);

    private static final String CSHARP_FEATURES = features("CSharpFeatures csharp = 1004", "message CSharpFeatures {}");

    /** The Python client has the decimal in "types", the others have it in "type". */
    private static final Map<String, String> SOURCES = Map.of(
            "google/protobuf/cpp_features.proto", CPP_FEATURES,
            "google/protobuf/c_sharp_features.proto", CSHARP_FEATURES,
            "google/protobuf/go_features.proto", GO_FEATURES,
            "confluent/meta.proto", META,
            "confluent/type/decimal.proto", DECIMAL,
            "confluent/types/decimal.proto", DECIMAL);

    static final Map<String, Supplier<FileDescriptor>> COMPILED = Map.ofEntries(
            entry("google/protobuf/any.proto", AnyProto::getDescriptor),
            entry("google/protobuf/api.proto", ApiProto::getDescriptor),
            entry("google/protobuf/compiler/plugin.proto", PluginProtos::getDescriptor),
            entry("google/protobuf/descriptor.proto", DescriptorProtos::getDescriptor),
            entry("google/protobuf/duration.proto", DurationProto::getDescriptor),
            entry("google/protobuf/empty.proto", EmptyProto::getDescriptor),
            entry("google/protobuf/field_mask.proto", FieldMaskProto::getDescriptor),
            entry("google/protobuf/java_features.proto", JavaFeaturesProto::getDescriptor),
            entry("google/protobuf/source_context.proto", SourceContextProto::getDescriptor),
            entry("google/protobuf/struct.proto", StructProto::getDescriptor),
            entry("google/protobuf/timestamp.proto", TimestampProto::getDescriptor),
            entry("google/protobuf/type.proto", TypeProto::getDescriptor),
            entry("google/protobuf/wrappers.proto", WrappersProto::getDescriptor),
            entry("google/type/calendar_period.proto", CalendarPeriodProto::getDescriptor),
            entry("google/type/color.proto", ColorProto::getDescriptor),
            entry("google/type/date.proto", DateProto::getDescriptor),
            entry("google/type/datetime.proto", DateTimeProto::getDescriptor),
            entry("google/type/dayofweek.proto", DayOfWeekProto::getDescriptor),
            entry("google/type/decimal.proto", DecimalProto::getDescriptor),
            entry("google/type/expr.proto", ExprProto::getDescriptor),
            entry("google/type/fraction.proto", FractionProto::getDescriptor),
            entry("google/type/interval.proto", IntervalProto::getDescriptor),
            entry("google/type/latlng.proto", LatLngProto::getDescriptor),
            entry("google/type/localized_text.proto", LocalizedTextProto::getDescriptor),
            entry("google/type/money.proto", MoneyProto::getDescriptor),
            entry("google/type/month.proto", MonthProto::getDescriptor),
            entry("google/type/phone_number.proto", PhoneNumberProto::getDescriptor),
            entry("google/type/postal_address.proto", PostalAddressProto::getDescriptor),
            entry("google/type/quaternion.proto", QuaternionProto::getDescriptor),
            entry("google/type/timeofday.proto", TimeOfDayProto::getDescriptor));

    private static final Map<String, FileDescriptor> PARSED = new ConcurrentHashMap<>();

    private BuiltInFiles() {}

    private static String features(String extension, String messages) {
        return """
                syntax = "proto2";
                package pb;
                import "google/protobuf/descriptor.proto";
                extend google.protobuf.FeatureSet { optional %s; }
                """.formatted(extension) + messages;
    }

    static boolean contains(String path) {
        return COMPILED.containsKey(path) || SOURCES.containsKey(path);
    }

    static @Nullable FileDescriptor find(String path) {
        Supplier<FileDescriptor> compiled = COMPILED.get(path);
        if (compiled != null) {
            return compiled.get();
        }
        String source = SOURCES.get(path);
        return source == null ? null : PARSED.computeIfAbsent(path, _ -> parse(path, source));
    }

    private static FileDescriptor parse(String path, String source) {
        try {
            var file =
                    SourceParser.parse(source, false).toBuilder().setName(path).build();
            return FileDescriptor.buildFrom(
                    file,
                    file.getDependencyList().stream().map(BuiltInFiles::find).toArray(FileDescriptor[]::new));
        } catch (InvalidSchemaException | DescriptorValidationException e) {
            throw new IllegalStateException("The built-in file " + path + " is invalid", e);
        }
    }
}
