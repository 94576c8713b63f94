package io.millrace.storage.move;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveViewTest {
    private static final MoveView.Progress DONE = new MoveView.Progress(100, 0, 100, 0);

    /** The first column is copiedTo/firstOffset/endOffset/bytesLeft. */
    @ParameterizedTest
    @CsvSource({
        // much is left: copy within the limit
        "10/0/100/9000000, true, false, true, COPY",
        "10/0/100/9000000, true, false, false, REST",
        // little is left: flush before appends are paused
        "99/0/100/1000, true, false, true, FLUSH",
        "99/0/100/1000, false, false, true, PAUSE",
        "99/0/100/1000, false, false, false, REST",
        // appends are paused: no limit
        "99/0/100/1000, false, true, false, COPY",
        "80/0/100/0, false, true, true, SKIP",
        "100/0/100/0, true, true, true, FLUSH",
        "100/0/100/0, false, true, true, SWITCH",
        // retention has deleted segments that were not copied
        "10/20/100/1000, false, false, true, PREPARE",
        "10/20/100/1000, false, true, true, PREPARE",
    })
    void choosesTheNextStepByTheProgress(
            String progress, boolean unflushed, boolean paused, boolean mayCopy, MoveAction next) {
        assertThat(new MoveView(false, false, true, progress(progress), unflushed, paused, mayCopy).next())
                .isEqualTo(next);
    }

    private static MoveView.Progress progress(String text) {
        List<Long> numbers = Stream.of(text.split("/")).map(Long::valueOf).toList();
        return new MoveView.Progress(numbers.get(0), numbers.get(1), numbers.get(2), numbers.get(3));
    }

    @Test
    void preparesTheFutureLogFirst() {
        assertThat(new MoveView(false, false, false, DONE, false, false, true).next())
                .isEqualTo(MoveAction.PREPARE);
    }

    @Test
    void cancelsInAnyState() {
        assertThat(new MoveView(true, false, true, DONE, false, true, true).next())
                .isEqualTo(MoveAction.CANCEL);
        assertThat(new MoveView(true, false, false, DONE, false, false, true).next())
                .isEqualTo(MoveAction.CANCEL);
    }

    @Test
    void givesUpWhenADirectoryIsOffline() {
        assertThat(new MoveView(true, true, true, DONE, false, true, true).next())
                .isEqualTo(MoveAction.GIVE_UP);
    }
}
