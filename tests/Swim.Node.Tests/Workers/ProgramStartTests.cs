using System.Diagnostics;
using Swim.Node.Platform;
using Xunit;

namespace Swim.Node.Tests.Workers;

[Trait("Needs", "Linux")]
public sealed class ProgramStartTests
{
    [Fact]
    public void A_mark_passes_to_descendants_and_stays_with_none_else()
    {
        var mark = ProcessMark.Next();
        using var program = ProgramStart.Start(new ProcessStartInfo("sleep", "300") { RedirectStandardOutput = true }, mark);
        using var other = Process.Start(new ProcessStartInfo("sleep", "300"))!;
        try
        {
            Assert.Equal(mark, ProcessMark.Of(program.Id));
            Assert.NotEqual(mark, ProcessMark.Of(other.Id));
            Assert.NotEqual(mark, ProcessMark.Of(Environment.ProcessId));
            ProcessMark.Kill(mark);
            Assert.True(program.WaitForExit(TimeSpan.FromSeconds(30)));
            Assert.False(other.HasExited);
        }
        finally
        {
            other.Kill();
        }
    }

    [Fact]
    public async Task What_other_code_starts_in_the_same_moment_is_not_taken_for_a_descendant()
    {
        var own = ProcessMark.Of(Environment.ProcessId);
        var others = Task.Run(() => Enumerable.Range(0, 200).Select(static _ => Process.Start(new ProcessStartInfo("sleep", "300"))!).ToList());
        while (!others.IsCompleted)
        {
            using var program = ProgramStart.Start(new ProcessStartInfo("true"), ProcessMark.Next());
            await program.WaitForExitAsync();
        }

        foreach (var other in await others)
        {
            Assert.Equal(own, ProcessMark.Of(other.Id));
            other.Kill();
            other.Dispose();
        }
    }
}
