package io.millrace.protocol;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads a request without trusting its length fields, and limits the number of array elements, since an element of a
 * few bytes can become a much larger object on the heap. Counts the elements in {@link #remaining()}: the generated
 * message classes call it right after they have read the length of an array, to compare the two.
 */
final class BoundedReadable extends ByteBufferAccessor {
    /** Limit for the elements of all arrays in one request. */
    static final int ELEMENTS_MAX = 1_000_000;

    private int lastLength;
    private int elements;

    BoundedReadable(ByteBuffer buffer) {
        super(buffer);
    }

    @Override
    public int readInt() {
        lastLength = super.readInt();
        return lastLength;
    }

    @Override
    public int readUnsignedVarint() {
        int value = super.readUnsignedVarint();
        lastLength = value - 1;
        return value;
    }

    @Override
    public int remaining() {
        int remaining = super.remaining();
        if (lastLength > 0 && lastLength <= remaining) {
            elements = addElements(elements, lastLength);
        }
        return remaining;
    }

    @Override
    public ByteBuffer readByteBuffer(int length) {
        return super.readByteBuffer(checkLength(length, super.remaining()));
    }

    /** Returns the number of a request's array elements with one more array. */
    static int addElements(int before, int added) {
        if (added > ELEMENTS_MAX - before) {
            throw new InvalidRequestException("The request has more than " + ELEMENTS_MAX + " array elements");
        }
        return before + added;
    }

    /** Returns the length of a field if the rest of the request can hold it. */
    static int checkLength(int length, int remaining) {
        if (length < 0 || length > remaining) {
            throw new InvalidRequestException(
                    "A field has the length " + length + ", but only " + remaining + " bytes are left in the request");
        }
        return length;
    }
}
