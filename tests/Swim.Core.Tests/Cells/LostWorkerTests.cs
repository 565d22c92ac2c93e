using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Cells;

public sealed class LostWorkerTests
{
    [Fact]
    public void A_stored_loss_names_its_worker_in_the_message_or_else_in_a_field()
    {
        var inMessage = new AttemptEndValue(true, new TaskFailure("WORKER_LOST", "The worker w 1 was lost.", true));
        var inField = new AttemptEndValue(true, new TaskFailure("WORKER_LOST", "Gone.", true)) { Worker = "w 1" };

        Assert.All([inMessage, inField], static end =>
            Assert.Equal("w 1", CellPayloads.AttemptEnd(new Cell(default, default, default, default, CellPayloads.Encode(end))).Worker));
        Assert.Equal(CellPayloads.Encode(inMessage), CellPayloads.Encode(inMessage with { Worker = "w 1" }));
    }
}
