package io.millrace.connect.converter;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.connect.converter.value.SchemaAttributes;
import io.millrace.formats.protobuf.ProtobufSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Numbers the fields of a Protobuf message so that it continues an earlier version. A field keeps its number, and that of a dropped field is
 * never used again: a consumer with one fixed schema would read one column as another. Pure.
 */
final class FieldNumbers {
    /** Those of a new message. */
    static final Earlier NONE = new Earlier(Map.of(), 0);

    private final List<Integer> numbers = new ArrayList<>();
    private int highest;

    /** @param byName by the names of Connect's fields, because the name in the message can depend on the other fields */
    record Earlier(Map<String, Integer> byName, int highest) {
        static Earlier of(ProtobufSchema file, Descriptor message) {
            Map<String, Integer> byName = new HashMap<>();
            for (FieldDescriptor field : message.getFields()) {
                byName.put(
                        file.metaParameters(field).getOrDefault(SchemaAttributes.FIELD_NAME, field.getName()),
                        field.getNumber());
            }
            IntStream reserved =
                    message.toProto().getReservedRangeList().stream().mapToInt(range -> range.getEnd() - 1);
            return new Earlier(
                    byName,
                    IntStream.concat(reserved, message.getFields().stream().mapToInt(FieldDescriptor::getNumber))
                            .max()
                            .orElse(0));
        }
    }

    FieldNumbers(List<String> names, Earlier earlier) {
        highest = earlier.highest();
        for (String name : names) {
            Integer number = earlier.byName().get(name);
            numbers.add(number == null ? ++highest : number);
        }
    }

    int of(int index) {
        return numbers.get(index);
    }

    /** Returns the declarations that reserve the numbers of dropped fields. */
    String reserved() {
        var text = new StringBuilder();
        int next = 1;
        for (int number :
                Stream.concat(numbers.stream().sorted(), Stream.of(highest + 1)).toList()) {
            if (number > next) {
                text.append("  reserved ")
                        .append(next)
                        .append(number - 1 > next ? " to " + (number - 1) : "")
                        .append(";\n");
            }
            next = number + 1;
        }
        return text.toString();
    }
}
