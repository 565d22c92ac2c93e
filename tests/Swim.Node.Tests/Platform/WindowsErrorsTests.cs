using Swim.Node.Platform;
using Xunit;

namespace Swim.Node.Tests.Platform;

public sealed class WindowsErrorsTests
{
    private TimeSpan _slept;

    [Fact]
    public void A_file_that_another_program_has_is_waited_for()
    {
        Exception[] failures = [WindowsErrors.Of(WindowsErrors.SharingViolation), new UnauthorizedAccessException()];
        var tries = 0;

        Assert.Equal("done", WindowsErrors.RetryWhileBlocked(() => tries++ < failures.Length ? throw failures[tries - 1] : "done", Sleep));
        Assert.Equal(3, tries);
    }

    [Theory, InlineData(32, 2), InlineData(5, 2), InlineData(2, 0), InlineData(112, 0)]
    public void The_failure_is_told_after_two_seconds_or_at_once_where_waiting_cannot_help(int error, int seconds)
    {
        var failure = Assert.Throws<IOException>(() => WindowsErrors.RetryWhileBlocked<int>(() => throw WindowsErrors.Of(error), Sleep));

        Assert.Equal((error, TimeSpan.FromSeconds(seconds)), (WindowsErrors.CodeOf(failure), _slept));
    }

    [Theory, InlineData(0x80070027, true), InlineData(0x80070070, true), InlineData(0x8007001C, false), InlineData(0x80130070, false)]
    public void A_full_disk_is_known_by_the_numbers_of_Windows(uint result, bool isFull) =>
        Assert.Equal(isFull, WindowsErrors.IsDiskFull(new IOException("", (int)result)));

    private void Sleep(TimeSpan time) => _slept += time;
}
