package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.api.Test;

class ResponseFrameTest {
    private static final RequestHeader REQUEST = new RequestHeader(ApiKeys.FETCH, (short) 13, (short) 13, 99, "c");

    @Test
    void passesRecordsToWriterAsObjects() {
        MemoryRecords records = MemoryRecords.readableRecords(ByteBuffer.allocate(1000));
        ResponseFrame frame = new ResponseFrame(REQUEST, fetched(records));
        RecordCollector target = new RecordCollector(ByteBuffer.allocate(frame.totalSize()));

        frame.writeTo(target);

        assertThat(target.records).containsExactly(records);
        assertThat(target.buffer().position()).isEqualTo(frame.sizeExcludingZeroCopy());
        assertThat(frame.totalSize()).isEqualTo(frame.sizeExcludingZeroCopy() + 1000);
        assertThat(target.buffer().getInt(0)).isEqualTo(frame.totalSize() - 4);
    }

    @Test
    void encodesResponseThatClientsCanRead() {
        ResponseFrame frame = new ResponseFrame(REQUEST, fetched(MemoryRecords.EMPTY));
        ByteBuffer bytes = ByteBuffer.allocate(frame.totalSize());
        frame.writeTo(new RecordCollector(bytes));

        bytes.flip().position(4);
        assertThat(ResponseHeader.parse(bytes, ApiKeys.FETCH.responseHeaderVersion((short) 13))
                        .correlationId())
                .isEqualTo(99);
        assertThat(new FetchResponseData(new ByteBufferAccessor(bytes), (short) 13)
                        .responses()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .partitionIndex())
                .isEqualTo(3);
        assertThat(bytes.hasRemaining()).isFalse();
    }

    @Test
    void rejectsResponseAboveMaximumFrameSize() {
        DescribedGroupMember member = new DescribedGroupMember().setMemberAssignment(new byte[1 << 20]);
        DescribedGroup group = new DescribedGroup().setMembers(Collections.nCopies(2048, member));
        DescribeGroupsResponseData response = new DescribeGroupsResponseData().setGroups(List.of(group));
        RequestHeader request = new RequestHeader(ApiKeys.DESCRIBE_GROUPS, (short) 5, (short) 5, 1, "c");

        assertThatThrownBy(() -> new ResponseFrame(request, response))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("larger than 2047 MB");
        assertThat(new ResponseFrame(request, response.setGroups(List.of())).totalSize())
                .isLessThan(100);
    }

    private static FetchResponseData fetched(BaseRecords records) {
        FetchableTopicResponse topic = new FetchableTopicResponse();
        topic.partitions().add(new PartitionData().setPartitionIndex(3).setRecords(records));
        FetchResponseData response = new FetchResponseData();
        response.responses().add(topic);
        return response;
    }

    private static final class RecordCollector extends ByteBufferAccessor {
        private final List<BaseRecords> records = new ArrayList<>();

        RecordCollector(ByteBuffer buffer) {
            super(buffer);
        }

        @Override
        public void writeRecords(BaseRecords added) {
            records.add(added);
        }
    }
}
