using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Machines whose disk, clock or process fails: the doctor reports each problem until it is solved.</summary>
public sealed class DoctorMachineSpec : ClusterTest
{
    private const int DiskMegabytes = 64;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task The_doctor_reports_problems_of_a_machine_until_they_are_solved()
    {
        OwnClock.Require();
        OwnDisk.Require();
        TakesLong();
        using var right = new OwnClock(TimeSpan.Zero);
        using var wrong = new OwnClock(TimeSpan.FromSeconds(5));
        var disk = new OwnDisk("n3", DiskMegabytes);
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            LinkFaults = true,
            Disk = disk,
            EnvironmentOf = name => (name == "n2" ? wrong : right).Environment,
        });
        var (one, two, three) = (cluster[0], cluster[1], cluster[2]);

        disk.Leave(three, DiskMegabytes << 20 >> 4);
        await Doctor.FindsAsync(one, ["clock-skew n2", "disk-full n3"], Cancel);

        wrong.Set(TimeSpan.Zero);
        disk.Leave(three, 0);
        await Eventually.TrueAsync(
            async token =>
            {
                // The write fails if it is waiting for the disk when the node notices that the disk is full.
                await one.Client.Registers.AssignAsync("b", "k", new string('x', 100_000), cancel: token);
                return (await three.Client.ReadinessAsync(token)).Sentence.Contains("it cannot write to its disk", StringComparison.Ordinal) ? null : "n3 does not report its disk";
            },
            Patience,
            Cancel);
        await Doctor.FindsAsync(one, ["disk-fails n3"], Cancel);
        disk.Free(three);
        await Doctor.FindsAsync(one, [], Cancel);

        // A supervisor restarts a node that fails again and again.
        for (var start = 0; start < 4; start++)
        {
            await two.KillAsync();
            await two.RestartAsync();
            await two.WaitReadyAsync(Patience, Cancel);
        }

        await Doctor.FindsAsync(one, ["restart-loop n2"], Cancel);
        SetClocks(TimeSpan.FromMinutes(11));
        await Doctor.FindsAsync(one, [], Cancel);

        void SetClocks(TimeSpan offset)
        {
            right.Set(offset);
            wrong.Set(offset);
        }
    }
}
