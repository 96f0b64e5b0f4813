using static GossipCluster.Client.Tests.Documents.Differences.Jobs;

namespace GossipCluster.Client.Tests.Documents.Differences;

public sealed class ListEditTests
{
    private const string TwoSteps = "{'steps':[{'id':1,'done':false},{'id':2,'done':false}]}";
    private const string Letters = "{'tags':['a','b','c','d']}";

    [Fact]
    public void The_check_of_a_collection_decides_unless_the_mode_is_available()
    {
        Assert.Equal("remove:[/tags/~=a#1],expect:{/tags:[a]}", Sent("{'tags':['a']}", job => job.Tags!.Clear()));
        Assert.Equal(
            "remove:[/tags/~=a#1],expect:{/tags:[a]},local:true",
            Sent("{'tags':['a']}", job => job.Tags!.Clear(), EditMode.Available));
    }

    [Fact]
    public void An_element_is_named_by_its_key_or_by_as_few_members_as_possible()
    {
        Assert.Equal(
            "increment:{/seats/~={row:1,number:2}/sold:1}",
            Sent("{'seats':[{'row':1,'number':2,'sold':0}]}", job => job.Seats![0] = new(1, 2, 1)));
        Assert.Equal(
            "set:{/lines/~={Item:a~1b}/count:2}",
            Steps("{'lines':[{'Item':'a/b','count':1,'note':'n'}]}", job => job.Lines![0] = new("a/b", 2, "n")));
        Assert.Equal(
            "remove:[/lines/~={item:a,count:2}#1]",
            Steps("{'lines':[{'item':'a','count':1},{'item':'a','count':2}]}", job => job.Lines!.RemoveAt(1)));
    }

    [Fact]
    public void An_instance_and_its_copy_are_recognized_after_a_change_of_their_identity()
    {
        Assert.Equal("set:{/steps/~={id:1}/id:7}", Steps(TwoSteps, job => job.Steps![0].Id = 7));
        Assert.Equal(
            "set:{/lines/~={item:a}/item:b}",
            Steps("{'lines':[{'item':'a','count':1,'note':'n','x':1}]}", job => job.Lines![0] = job.Lines[0] with { Item = "b" }));
    }

    [Fact]
    public void As_few_elements_as_possible_move()
    {
        Assert.Equal(
            "arrange:{/tags:[{move:~=a,after:~=d,before:null}]},append:{/tags:[e]}",
            Steps(Letters, job => job.Tags = ["b", "c", "d", "a", "e"]));
        Assert.Equal(
            "arrange:{/tags:[{insert:x,after:null,before:~=a},{move:~=d}]}",
            Steps(Letters, job => job.Tags = ["x", "d", "a", "b", "c"]));
        Assert.Equal(
            "remove:[/tags/~=a#1],append:{/tags:[c]}",
            Steps("{'tags':['a','b','a','b','c']}", job => job.Tags = ["b", "a", "b", "c", "c"]));
    }

    [Fact]
    public void Stacks_and_queues_change_at_their_ends()
    {
        Assert.Equal("arrange:{/stack:[{insert:3,after:null,before:~=2}]}", Steps("{'stack':[2,1]}", job => job.Stack!.Push(3)));
        Assert.Equal("remove:[/queue/~=1#1]", Steps("{'queue':[1,2,1]}", job => job.Queue!.Dequeue()));
    }

    [Fact]
    public void A_set_has_no_order_and_loses_all_duplicates_of_a_value()
    {
        Assert.Equal("remove:[/set/~=c]", Steps("{'set':['c','b','c']}", job => job.Set!.Remove("c")));
        Assert.Equal("append:{/set:[a]},expect_missing:[/set/~=a],local:true", Sent("{'set':['c','b']}", job => job.Set!.Add("a")));
    }

    [Fact]
    public void A_new_id_must_be_missing_unless_the_edit_has_seen_it()
    {
        Assert.Equal(
            "append:{/steps:[{id:3,done:false}]},expect_missing:[/steps/~={id:3}],local:true",
            Sent(TwoSteps, job => job.Steps!.Add(new() { Id = 3 })));
        Assert.Equal("append:{/steps:[{id:2,done:false}]}", Sent(TwoSteps, job => job.Steps!.Add(new() { Id = 2 })));
    }

    [Fact]
    public void Cells_and_coordinates_keep_their_number()
    {
        Assert.Equal("set:{/grid/~=[0,0]#2/~=0#1:5}", Steps("{'grid':[[0,0],[0,0]]}", job => job.Grid![1][0] = 5));
        Assert.Equal("set:{/vector:[0.123456789012,3]}", Steps("{'vector':[0.123456789012,2]}", job => job.Vector = [job.Vector![0], 3]));
    }

    [Fact]
    public void A_device_guards_members_and_presence_and_else_the_list()
    {
        Assert.Equal(
            "set:{/steps/~={id:2}/done:true},expect:{/steps/~={id:2}/done:false}",
            Uploaded(TwoSteps, job => job.Steps![1].Done = true));
        Assert.Equal("remove:[/steps/~={id:1}],expect_present:[/steps/~={id:1}]", Uploaded(TwoSteps, job => job.Steps!.RemoveAt(0)));
        Assert.Equal("set:{/tags/~=a#2:b},expect:{/tags:[a,a]}", Uploaded("{'tags':['a','a']}", job => job.Tags![1] = "b"));
    }

    [Fact]
    public void A_device_does_not_expect_that_a_default_stays_missing() =>
        Assert.Equal("set:{/steps/~={id:1}/done:true}", Uploaded("{'steps':[{'id':1}]}", job => job.Steps![0].Done = true));

    [Fact]
    public void The_change_of_one_of_a_thousand_elements_names_only_that_one() => Assert.Equal(
        "set:{/steps/~={id:500}/done:true},expect_hash:{/steps:HASH}",
        Sent(ManySteps(1000), job => job.Steps![500].Done = true));

    [Fact]
    public void An_owner_or_a_state_or_a_note_does_not_identify_an_element()
    {
        Assert.Equal("remove:[/todos/~={text:a}#1]", Steps("{'todos':[{'text':'a','ownerId':7}]}", job => job.Todos!.Clear()));
        Assert.Equal(
            "set:{/visits/~={floor:2}/note:leak}",
            Steps("{'visits':[{'floor':2,'status':'open'}]}", job => job.Visits![0] = new(2, "open", "leak")));
    }

    [Fact]
    public void An_id_that_was_left_at_its_default_removes_one_element()
    {
        Assert.Equal("remove:[/steps/~={id:0}#1]", Steps("{'steps':[{'id':0}]}", job => job.Steps!.Clear()));
    }

    [Fact]
    public void Two_assigned_lists_are_not_joined()
    {
        Assert.Equal(
            "append:{/tags:[admin]},expect:{/tags:[user]},local:true",
            Sent("{'tags':['user']}", job => job.Tags = ["user", "admin"]));
        Assert.Equal("set:{/vector:[1,2]}", Steps("{}", job => job.Vector = [1, 2]));
        Assert.Equal("set:{/pixels:[4,3]}", Steps("{'pixels':[8,6]}", job => job.Pixels = [4, 3]));
    }

    [Fact]
    [Slow]
    public void A_rewrite_with_too_many_steps_sets_the_list() => Assert.StartsWith(
        "set:{/steps:[{id:39999},{id:39998},", Sent(ManySteps(40_000), job => job.Steps!.Reverse()), StringComparison.Ordinal);

    private static string ManySteps(int count) =>
        $"{{'steps':[{string.Join(',', Enumerable.Range(0, count).Select(id => $"{{'id':{id}}}"))}]}}";
}
