using System.Data.Common;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Hosting;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>
/// This assembly as an application that places orders, relays its outbox and ships. It can be told to die by SIGKILL at the worst moments.
/// </summary>
internal static class ShopProcess
{
    public const string Lives = "lives", DiesAfterCommit = "after-commit", DiesBeforeDelete = "before-delete";

    public static Process Start(string connection, ServerAddress node, int orders, string fate)
    {
        string[] arguments = [typeof(ShopProcess).Assembly.Location, connection, $"{node}", $"{orders}", fate];
        return Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardInput = true })!;
    }

    public static Task Main(string[] args) => args switch
    {
        [Jobs.CultureTests.Command] => Jobs.CultureTests.RunInChildAsync(),
        [Limits.SmallHeapTests.Command, var load] => Limits.SmallHeapTests.RunInChildAsync(load),
        [Schedules.EarlyScheduleTests.Command, var ending] => Schedules.EarlyScheduleTests.RunInChildAsync(ending),
        _ => RunAsync(args),
    };

    private static async Task RunAsync(string[] args)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopDb>(options => ShopDb.Connect(options.AddInterceptors(new Death(args[3])), args[0]));
        // One that dies is only a client, so that no attempt is lost with it.
        if (args[3] == Lives) builder.Services.AddSwimWorker(args[1]).AddTasks<Shipping>();
        else builder.Services.AddSwimClient(client => client.Servers = [ServerAddress.Parse(args[1])]);
        builder.Services.AddOutbox<ShopDb>();
        using var host = builder.Build();
        if (args[3] != DiesAfterCommit) await host.StartAsync();
        var db = host.Services.GetRequiredService<ShopDb>();
        for (var left = int.Parse(args[2], null); left > 0; left -= 10)
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            await db.OrderAsync(Math.Min(10, left));
            await transaction.CommitAsync();
        }

        if (args[3] == DiesAfterCommit) Process.GetCurrentProcess().Kill();
        // It ends with the test, whatever becomes of that.
        await Console.In.ReadToEndAsync();
    }

    private sealed class Death(string fate) : DbCommandInterceptor
    {
        public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            if (fate == DiesBeforeDelete && command.CommandText.StartsWith("DELETE", StringComparison.Ordinal))
                Process.GetCurrentProcess().Kill();
            return new(result);
        }
    }
}
