package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;

/**
 * Keys of the records of consumer groups.
 *
 * <pre>
 *   int16   record type
 *   string  group ID
 *   string  member ID or regular expression, as the type says
 *
 *   type  Kafka's name                             second string
 *      3  ConsumerGroupMetadata
 *      5  ConsumerGroupMemberMetadata              member ID
 *      6  ConsumerGroupTargetAssignmentMetadata
 *      7  ConsumerGroupTargetAssignmentMember      member ID
 *      8  ConsumerGroupCurrentMemberAssignment     member ID
 *     16  ConsumerGroupRegularExpression           regular expression
 * </pre>
 */
final class ConsumerGroupKey {
    static final short GROUP_EPOCH = 3;
    static final short MEMBER_METADATA = 5;
    static final short ASSIGNMENT_EPOCH = 6;
    static final short TARGET_ASSIGNMENT = 7;
    static final short CURRENT_ASSIGNMENT = 8;
    static final short REGULAR_EXPRESSION = 16;

    private ConsumerGroupKey() {}

    static ByteBuffer write(short type, String group) {
        return new RecordFieldWriter().int16(type).string(group, false).done();
    }

    static ByteBuffer write(short type, String group, String memberIdOrRegex) {
        return new RecordFieldWriter()
                .int16(type)
                .string(group, false)
                .string(memberIdOrRegex, false)
                .done();
    }

    /** Reads the next string of a key: first the group ID, then the member ID or regular expression. */
    static String readString(RecordFieldReader key) {
        return key.string(false);
    }
}
