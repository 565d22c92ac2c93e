using Hangfire.Storage;
using Swim.Hangfire.Migration;

namespace Swim.Hangfire.Tests.Migration;

public sealed class ImportReportTests
{
    // A killed instance leaves its locks behind, so the import must try those jobs again before it reports that it has finished.
    [Fact]
    public void A_locked_job_leaves_the_pass_unfinished_and_is_not_an_error()
    {
        var report = new ImportReport(isDryRun: false);

        report.Try(static () => throw new DistributedLockTimeoutException("job:1:state-lock"));

        Assert.True(report.IsUnfinished);
        report.ThrowIfFailed();
    }
}
