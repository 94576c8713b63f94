package io.millrace.cli.user;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.CliException;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserDeleteCommandTest {
    @Test
    void rejectsDeletingTheLastUser() {
        assertThatThrownBy(() -> UserDeleteCommand.requireOtherUser("ann", List.of("ann")))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("--force");
        assertThatCode(() -> UserDeleteCommand.requireOtherUser("ann", List.of("ann", "bob")))
                .doesNotThrowAnyException();
    }
}
