using System.Runtime.Versioning;
using Xunit;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
[Trait("Needs", "Linux")]
[UnsupportedOSPlatform("windows")]
public sealed class OwnKeysTests
{
    private const UnixFileMode Allowed = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;

    [Fact]
    public async Task A_node_repairs_the_mode_that_fsGroup_gives_its_keys_but_refuses_keys_that_everybody_could_read()
    {
        await using var cluster = await ClosedCluster.StartAsync(1, static options => options with { KeysFile = null });
        var keys = cluster.Folder["n0/keys"];

        await RestartAsync(Allowed | UnixFileMode.GroupWrite);
        Assert.Equal(Allowed, File.GetUnixFileMode(keys));

        var refusal = await Assert.ThrowsAsync<IOException>(() => RestartAsync(Allowed | UnixFileMode.GroupWrite | UnixFileMode.OtherRead));
        Assert.Contains("accessible to other users", refusal.Message);

        async Task RestartAsync(UnixFileMode mode)
        {
            await cluster.StopNodeAsync(0);
            File.SetUnixFileMode(keys, mode);
            await cluster.StartNodeAsync(0, static options => options with { KeysFile = null });
        }
    }
}
