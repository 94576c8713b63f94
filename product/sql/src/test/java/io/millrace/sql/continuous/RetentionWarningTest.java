package io.millrace.sql.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetentionWarningTest {
    @Test
    void warnsOnlyOfRowsBeyondTheRetention() {
        List<String> told = new ArrayList<>();
        var notices = new Notices(told::add);
        new RetentionWarning("unlimited", () -> -1L, notices).check(Long.MAX_VALUE);
        var hour = new RetentionWarning("hour", () -> 3_600_000L, notices);
        hour.check(3_600_000);
        assertThat(told).isEmpty();
        hour.check(3_600_001);
        assertThat(told).singleElement().asString().contains("'hour'", "retention.ms");
    }
}
