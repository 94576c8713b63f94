package io.millrace.connect.converter;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Numbers the fields of a Protobuf message so that it continues an earlier version. A field keeps its number, and that of a dropped field is
 * never used again: a consumer with one fixed schema would read one column as another. Pure.
 */
final class FieldNumbers {
    private final List<Integer> numbers = new ArrayList<>();
    private int highest;

    /** @param earlier has no fields if the message is new */
    FieldNumbers(List<String> names, DescriptorProto earlier) {
        Map<String, Integer> known = earlier.getFieldList().stream()
                .collect(Collectors.toMap(FieldDescriptorProto::getName, FieldDescriptorProto::getNumber));
        known.values().forEach(number -> highest = Math.max(highest, number));
        earlier.getReservedRangeList().forEach(range -> highest = Math.max(highest, range.getEnd() - 1));
        for (String name : names) {
            Integer number = known.get(name);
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
